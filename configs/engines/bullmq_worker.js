// BullMQ. Required options: close=yes|no (close the worker on SIGTERM) and stalls=N. BullMQ's defaults are no and 1.
const { connect } = require("node:net");
const { text } = require("node:stream/consumers");
const { Queue, Worker } = require("bullmq");

async function call(line) {
  const socket = connect(process.env.DMONITOR_ENGINE_SOCKET);
  socket.write(line + "\n");
  return (await text(socket)).trim();
}

const { DMONITOR_ENGINE_NAME: name, DMONITOR_OPTION_CLOSE: close, DMONITOR_OPTION_STALLS: stalls } = process.env;
const connection = { host: process.env.DMONITOR_ENGINE_HOST, port: Number(process.env.DMONITOR_ENGINE_PORT) };
if (!["yes", "no"].includes(close) || !(stalls >= 0)) throw new Error("engine_options needs close=yes|no and stalls=N");
const handle = job => call(job.data);

async function consumer() {
  const shortened = { lockDuration: 2000, stalledInterval: 1000 }; // defaults: 30 s each
  const worker = new Worker(name, handle, { connection, maxStalledCount: Number(stalls), ...shortened });
  if (close === "yes") process.on("SIGTERM", () => worker.close().then(() => process.exit()));
  await worker.waitUntilReady();
  await call(`version BullMQ ${require("bullmq/package.json").version}`);
  await call("");
}

async function producer() {
  const queue = new Queue(name, { connection });
  for (let job; (job = await call("")); )
    await queue.add("job", job);
  await queue.close();
}

process.argv.at(-1) === "consumer" ? consumer() : producer();
