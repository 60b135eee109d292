namespace NodeGroups.Trials;

/// <summary>A recipe has not done its job; the message says how.</summary>
internal sealed class RecipeFailedException(string message) : Exception(message);
