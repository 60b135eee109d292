using Microsoft.AspNetCore.DataProtection.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;

namespace WebFarm;

/// <summary>What must outlive all instances.</summary>
public sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options), IDataProtectionKeyContext
{
    public DbSet<DataProtectionKey> DataProtectionKeys => Set<DataProtectionKey>();

    public DbSet<Order> Orders => Set<Order>();

    public DbSet<Report> Reports => Set<Report>();
}

public sealed record Order(Guid Id, DateOnly Day, string Customer, string Basket, string Address);

[PrimaryKey(nameof(Day))]
public sealed record Report(DateOnly Day, int Orders);
