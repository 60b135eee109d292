// The page of the chat. Behind a load balancer, one URL and withAutomaticReconnect() would replace the choice of an
// instance. The page would still have to join its room again, because groups end with their connection.
const $ = id => document.getElementById(id);
const pick = items => items[Math.floor(Math.random() * items.length)];
const query = new URLSearchParams(location.search);

let room = "general";
let wanted = query.get("instance"); // the instance to try first
let current = null;                 // the connection and its instance
let connected = Promise.withResolvers(); // completes with the current or next connection
let instances = [];

$("name").value = query.get("name") ?? pick(["Ada", "Alan", "Barbara", "Edsger", "Grace", "Leslie", "Radia", "Tony"]);
$("name").onchange = () => {
  current?.connection.stop();
  setCurrent(null);
};

for (const button of $("rooms").children) {
  button.onclick = async () => {
    if (room !== button.value) {
      room = button.value;
      $("lines").replaceChildren();
      showRoom();
      await current?.connection.invoke("Join", room).catch(showError);
    }
  };
}

$("say").onsubmit = async event => {
  event.preventDefault();
  const [text, writtenIn] = [$("text").value.trim(), room];
  $("text").value = "";
  if (!text) {
    return;
  }

  try {
    // After a change of the name, the page is connecting again.
    const connection = await connected.promise;
    if (room !== writtenIn) {
      throw new Error(`Your message for #${writtenIn} was not sent.`);
    }

    await connection.invoke("Say", text);
  } catch (error) {
    $("text").value = `${$("text").value} ${text}`.trim();
    showError(error);
  }
};

showRoom();
stayConnected();
setInterval(() => loadInstances().catch(console.warn), 1000);

async function stayConnected() {
  while (true) {
    try {
      await loadInstances();
      const running = instances.filter(instance => instance.url);
      await chatOn(running.find(instance => instance.name === wanted) ?? pick(running));
    } catch {
      wanted = null;
      $("status").textContent = "No instance answers. Trying again…";
      await new Promise(resolve => setTimeout(resolve, 1000));
    }
  }
}

// Returns when the connection has closed.
async function chatOn(instance) {
  const connection = new signalR.HubConnectionBuilder()
    .withUrl(`${instance.url}/chat?name=${encodeURIComponent($("name").value)}`, {
      skipNegotiation: true, // With WebSockets alone, a client needs no sticky sessions.
      transport: signalR.HttpTransportType.WebSockets,
    })
    .build();
  const closed = new Promise(resolve => connection.onclose(resolve));
  connection.on("Said", showLine);
  connection.on("OnlineChanged", () => {
    // This fails only when the connection is lost, which is handled below.
    connection.invoke("GetOnline").then(showOnline, console.warn);
  });

  await connection.start();
  try {
    for (let joined; joined !== room;) {
      await connection.invoke("Join", joined = room);
    }

    wanted = instance.name;
    setCurrent({ connection, instance });
    if (await closed) {
      append(element("p", "notice", `Lost ${instance.name}. You miss what is said until you are connected again.`));
    }
  } finally {
    setCurrent(null);
    await connection.stop();
  }
}

async function loadInstances() {
  instances = await (await fetch("instances")).json();
  showInstances();
}

function setCurrent(value) {
  if (current) {
    connected = Promise.withResolvers();
  }

  current = value;
  if (current) {
    connected.resolve(current.connection);
  }

  $("status").textContent = current ? `Connected to ${current.instance.name}` : "Connecting…";
  $("status").classList.toggle("connected", current !== null);
  showInstances();
  if (!current) {
    showOnline([]);
  }
}

function showInstances() {
  instances.forEach((instance, index) => {
    const button = $("instances").children[index] ?? $("instances").appendChild(element("button", "", instance.name));
    button.disabled = !instance.url;
    button.ariaPressed = instance.name === current?.instance.name;
    button.onclick = () => {
      if (instance.name !== current?.instance.name) {
        wanted = instance.name;
        current?.connection.stop();
      }
    };
  });
}

function showRoom() {
  $("text").placeholder = `Write to #${room}`;
  for (const button of $("rooms").children) {
    button.ariaPressed = button.value === room;
  }
}

function showOnline(people) {
  people.sort((a, b) => a.name.localeCompare(b.name));
  $("online").replaceChildren(...people.map(person =>
    element("li", "", element("bdi", "", person.name), " ", element("small", "", `on ${person.instance}`))));
}

function showLine(line) {
  if (line.room === room) {
    append(element("article", "",
      element("bdi", "", line.name), " ", element("small", "", `on ${line.instance}`), element("p", "", line.text)));
  }
}

function showError(error) {
  append(element("p", "notice", error.message));
}

function append(line) {
  const isAtEnd = $("lines").scrollHeight - $("lines").scrollTop - $("lines").clientHeight < 40;
  $("lines").append(line);
  if ($("lines").childElementCount > 500) {
    $("lines").firstChild.remove();
  }

  if (isAtEnd) {
    $("lines").scrollTop = $("lines").scrollHeight;
  }
}

// Strings become text nodes, so what users write is never read as markup.
function element(tag, className, ...children) {
  const created = Object.assign(document.createElement(tag), { className });
  created.append(...children);
  return created;
}
