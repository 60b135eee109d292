namespace NodeGroups.Transport;

/// <summary>Marks a transport factory whose frames never leave the process, and so need no encryption.</summary>
internal interface IInProcessNetwork : ITransportFactory;
