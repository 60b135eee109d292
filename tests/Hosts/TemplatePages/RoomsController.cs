using Microsoft.AspNetCore.Mvc;

namespace TemplatePages;

/// <summary>A web API with each way to bind a GUID from a route.</summary>
[ApiController]
[Route("api/rooms")]
public sealed class RoomsController : ControllerBase
{
    [FromRoute(Name = "bound")]
    public Guid Bound { get; set; }

    [HttpGet]
    public string List() => "all rooms";

    [HttpGet("{id}")]
    public Guid Read(Guid id) => id;

    [HttpGet("named/{id}")]
    public Guid ReadNamed([FromRoute(Name = "id")] Guid room) => room;

    [HttpGet("model/{id}")]
    public Guid ReadModel([FromRoute] RoomQuery query) => query.Id;

    [HttpGet("property/{bound}")]
    public Guid ReadBound() => Bound;
}

public sealed record RoomQuery(Guid Id);
