using System.IO.MemoryMappedFiles;

namespace NodeGroups.Benchmarks.Day;

/// <summary>The shop's database: a version for each product and each page, in a file that all instances map into their memory. It
/// takes no time, so that the benchmark measures the caches.</summary>
internal sealed class ShopDatabase : IDisposable
{
    public const int Products = 10_000;
    public const int Pages = 10_000;

    private readonly MemoryMappedFile _file;
    private readonly MemoryMappedViewAccessor _rows;

    public ShopDatabase(string folder)
    {
        FileStream stream = new(Path.Combine(folder, "database"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite);
        _file = MemoryMappedFile.CreateFromFile(
            stream, mapName: null, (Products + Pages) * sizeof(long), MemoryMappedFileAccess.ReadWrite, HandleInheritability.None, leaveOpen: false);
        _rows = _file.CreateViewAccessor();
    }

    public long ReadProduct(int product) => Read(product);

    public long ReadPage(int page) => Read(Products + page);

    public void WriteProduct(int product, long version) => Write(product, version);

    public void WritePage(int page, long version) => Write(Products + page, version);

    public void Dispose()
    {
        _rows.Dispose();
        _file.Dispose();
    }

    private long Read(int row) => _rows.ReadInt64(row * sizeof(long));

    /// <summary>A request that was held up by a freeze must not undo a later one.</summary>
    private void Write(int row, long version) => _rows.Write(row * sizeof(long), Math.Max(version, Read(row)));
}
