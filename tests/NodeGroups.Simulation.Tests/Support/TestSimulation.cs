using NodeGroups.Simulation;

namespace SimulationTests;

/// <summary>Creates the simulations of tests.</summary>
internal static class TestSimulation
{
    public static Simulation Create(ulong seed, SimulationOptions? options = null) =>
        new(seed, options ?? new SimulationOptions());
}
