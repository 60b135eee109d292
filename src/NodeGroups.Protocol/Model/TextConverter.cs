using System.ComponentModel;
using System.Globalization;

namespace NodeGroups.Protocol;

/// <summary>
/// The base class of type converters that parse a string, so that applications can bind the type from configuration.
/// </summary>
/// <typeparam name="T">The type of the value; its <see cref="object.ToString"/> writes the text.</typeparam>
internal abstract class TextConverter<T> : TypeConverter
{
    public override bool CanConvertFrom(ITypeDescriptorContext? context, Type sourceType) =>
        sourceType == typeof(string) || base.CanConvertFrom(context, sourceType);

    public override object? ConvertFrom(ITypeDescriptorContext? context, CultureInfo? culture, object value) =>
        value is string text ? Read(text.Trim()) : base.ConvertFrom(context, culture, value);

    /// <exception cref="FormatException">The text is no such value.</exception>
    protected abstract T Read(string text);
}
