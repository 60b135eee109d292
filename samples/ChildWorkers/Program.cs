// Spreads jobs over child processes, replaces one that crashes, and repeats its job: docs/processes.md.
// Expected output:
//   3 workers are ready.
//   worker-2 failed at job 2: Unreachable.
//   A new worker is ready, and job 2 waits again.
//   There are 78498 primes below one million.
using System.Diagnostics;
using NodeGroups;

RpcMethod<Job, int> countPrimes = RpcMethod.Create<Job, int>("primes.count");

// The workers run this same program. A worker runs its start action and then serves calls until it is stopped.
if (NodeHost.IsSpawned(args))
{
    NodeHostOptions host = new();
    host.StartActions["serve"] = (node, argument, cancellationToken) =>
    {
        node.Handle(countPrimes, (job, call, token) => ValueTask.FromResult(CountPrimes(job, token)));
        return ValueTask.CompletedTask;
    };

    return await NodeHost.RunAsync(args, host);
}

// Only the parent gets here. Disposing its node stops the workers.
await using INode parent = await Node.StartAsync(new NodeOptions { Name = "parent" });
NodeProcessOptions workerOptions = new() { Name = "worker", StartAction = "serve" };
Queue<NodeProcess> idle = new(await parent.SpawnManyAsync(3, workerOptions));
Console.WriteLine($"{idle.Count} workers are ready.");

Queue<Job> waiting = new();
for (int number = 1; number <= 10; number++)
{
    waiting.Enqueue(new Job(number, From: (number - 1) * 100_000, Count: 100_000, Attempt: 1));
}

CallOptions deadline = new() { Timeout = TimeSpan.FromMinutes(1) };
Dictionary<Task<int>, (NodeProcess Worker, Job Job)> running = [];
int total = 0;
while (waiting.Count > 0 || running.Count > 0)
{
    // Give each idle worker one job.
    while (waiting.Count > 0 && idle.Count > 0)
    {
        NodeProcess nextWorker = idle.Dequeue();
        Job nextJob = waiting.Dequeue();
        Task<int> call = parent.CallAsync(nextWorker.Member, countPrimes, nextJob, deadline).AsTask();
        running.Add(call, (nextWorker, nextJob));
    }

    Task<int> finished = await Task.WhenAny(running.Keys);
    (NodeProcess worker, Job job) = running[finished];
    running.Remove(finished);
    try
    {
        total += await finished;
        idle.Enqueue(worker);
    }
    catch (CallFailedException failure) when (job.Attempt < 3)
    {
        Console.WriteLine($"{worker.Name} failed at job {job.Number}: {failure.Status}.");

        // The worker may be dead, or it may hang. Make sure that it is gone, then replace it.
        worker.Kill();
        await worker.Exited;
        idle.Enqueue(await parent.SpawnAsync(workerOptions));
        waiting.Enqueue(job with { Attempt = job.Attempt + 1 });
        Console.WriteLine($"A new worker is ready, and job {job.Number} waits again.");
    }
}

Console.WriteLine($"There are {total} primes below one million.");
return 0;

static int CountPrimes(Job job, CancellationToken cancellationToken)
{
    // This stands for a crash, for example in a native library.
    if (job.Number == 2 && job.Attempt == 1)
    {
        Process.GetCurrentProcess().Kill();
    }

    int primes = 0;
    foreach (int candidate in Enumerable.Range(job.From, job.Count))
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (IsPrime(candidate))
        {
            primes++;
        }
    }

    return primes;
}

static bool IsPrime(int candidate)
{
    for (int divisor = 2; divisor * divisor <= candidate; divisor++)
    {
        if (candidate % divisor == 0)
        {
            return false;
        }
    }

    return candidate >= 2;
}

/// <summary>A range of numbers to search. It travels to the worker as JSON.</summary>
internal sealed record Job(int Number, int From, int Count, int Attempt);
