using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.DataProtection.Repositories;
using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>The database of a key ring, which a test can stop.</summary>
internal sealed class KeyStore : IXmlRepository
{
    private readonly List<XElement> _keys = [];

    public bool IsDown { get; set; }

    public int Reads { get; set; }

    public IDataProtectionProvider CreateProvider() => CreateServices().GetDataProtectionProvider();

    public ServiceProvider CreateServices() => new ServiceCollection()
        .Configure<KeyManagementOptions>(options => options.XmlRepository = this)
        .AddDataProtection().Services.BuildServiceProvider();

    public IReadOnlyCollection<XElement> GetAllElements()
    {
        Reads++;
        return IsDown ? throw new InvalidOperationException("Connection refused.") : [.. _keys];
    }

    public void StoreElement(XElement element, string friendlyName) => _keys.Add(element);
}
