namespace NodeGroups.Transport;

/// <summary>A network whose frames never leave the process, so that it needs no encryption.</summary>
internal interface IInProcessNetwork : ITransportFactory;
