namespace NodeGroups.Tests;

/// <summary>The IDs of the log events that tests look for. <c>LogEvents.txt</c> of the convention tests lists all
/// events.</summary>
internal static class EventIds
{
    public const int Advertised = 1006;
    public const int MemberDied = 1011;
    public const int MemberSuspected = 1018;
    public const int SelfRefuted = 1020;
    public const int MembersDied = 1023;
    public const int MembersSuspected = 1026;
    public const int RumorLost = 1200;
    public const int GroupCutOff = 1210;
    public const int SubscriberFailed = 1220;
    public const int OnLossFailed = 1221;
    public const int SubscriberHangs = 1226;
    public const int CallRefused = 1302;
    public const int HandshakeFailed = 1402;
    public const int AdmittedByChance = 1440;
    public const int ValueUnreadable = 1701;
    public const int ValuesNotHandedOver = 1708;
    public const int LastCopyDropped = 1709;
    public const int MissedRemovals = 1710;
    public const int ValueLacksParameters = 1711;
    public const int AlsoInContainer = 1760;
    public const int ChannelMemberLeftBehind = 1804;
    public const int RoleUnconfirmed = 1826;
    public const int ForwardedRequestBroken = 1850;
    public const int EndpointNotRouted = 1853;
    public const int KeyLost = 1854;
    public const int KeysAbandoned = 1855;
    public const int KeyEvicted = 1858;
    public const int CacheCleared = 1900;
    public const int CacheNotHandedOver = 1961;
    public const int CacheLateAnswer = 1967;
    public const int CacheCopyIncomplete = 1969;
    public const int CacheTagsForgotten = 1970;
    public const int SeveralPorts = 1987;
    public const int ForeignPort = 1988;
    public const int ServiceUnhealthy = 1989;
    public const int ServiceRecovered = 1990;

    public static int[] Deaths => [MemberDied, MembersDied];

    public static int[] Suspicions => [MemberSuspected, MembersSuspected];
}
