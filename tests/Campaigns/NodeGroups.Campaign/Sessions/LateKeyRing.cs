using System.Security.Cryptography;
using Microsoft.AspNetCore.DataProtection;

namespace NodeGroups.Campaign;

/// <summary>A key ring whose store can be down. It then fails to decrypt as Data Protection does.</summary>
internal sealed class LateKeyRing : IDataProtectionProvider
{
    private readonly EphemeralDataProtectionProvider _keys = new();

    public bool IsDown { get; set; }

    public IDataProtector CreateProtector(string purpose) => new Protector(this, _keys.CreateProtector(purpose));

    private sealed class Protector(LateKeyRing ring, IDataProtector inner) : IDataProtector
    {
        public IDataProtector CreateProtector(string purpose) => new Protector(ring, inner.CreateProtector(purpose));

        public byte[] Protect(byte[] plaintext) => inner.Protect(plaintext);

        public byte[] Unprotect(byte[] protectedData) => ring.IsDown
            ? throw new CryptographicException("The key ring cannot be read.", new IOException("Connection refused."))
            : inner.Unprotect(protectedData);
    }
}
