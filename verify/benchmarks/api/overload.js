#!/usr/bin/env node
// Overloads the API of the lab while its controllers have a CPU quota, and checks that failure handling does not suffer.
// Started by bench-overload.

import { execFile, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { argumentsOf, number, USAGE } from '../../js-client/arguments.js';
import { Cluster, pauseAfter, retryHint, status } from '../../js-client/cluster.js';
import { Figures, quantile } from './figures.js';
import { apply, PREFIX, removeAll, siteOf } from './load.js';
import { Quota } from './quota.js';

const values = argumentsOf(
  'bench-overload',
  {
    clients: { type: 'string', default: '32' },
    percent: { type: 'string', default: '25' },
    rounds: { type: 'string', default: '3' },
    'warm-up': { type: 'string', default: '10' },
    // The clients retry at once, whatever a rejection asks for.
    'ignore-hints': { type: 'boolean', default: false },
  },
  '[--clients N] [--percent N] [--rounds N] [--warm-up SECONDS] [--ignore-hints]',
);
const NODES = ['n1', 'n2', 'n3'];
const MEMBER = 'quorumlb-be1';
const POOLS = ['web', 'web2', 'web6'];
const MEMBERS = 4;
const LIMIT_MILLIS = 60_000;
const RETURN_MILLIS = 4_000;
const UNKNOWN = [status.UNKNOWN, status.DEADLINE_EXCEEDED];
const settings = numbers();
const figures = new Figures();
const observer = connect(0);
const quotas = NODES.map((node) => new Quota(node));
const aborted = new AbortController();
const docker = (...words) => promisify(execFile)('docker', words);

function numbers() {
  try {
    return {
      clients: number(values, 'clients', 1, 256),
      percent: number(values, 'percent', 5, 400),
      rounds: number(values, 'rounds', 1, 100),
      warmUp: number(values, 'warm-up', 0, 600),
    };
  } catch (wrong) {
    console.error(`bench-overload: ${wrong.message}`);
    process.exit(USAGE);
  }
}

function connect(client) {
  return new Cluster({ ...values, endpoint: `172.30.0.1${1 + (client % NODES.length)}:7400` });
}

function sleep(millis) {
  return pause(millis, undefined, { signal: aborted.signal });
}

/** Polls until the condition holds. Resolves to the milliseconds that this took. */
async function until(what, condition) {
  const start = performance.now();
  while (!(await condition())) {
    if (performance.now() - start > LIMIT_MILLIS) {
      throw new Error(`${what} takes more than ${LIMIT_MILLIS / 1_000} s; see: make status`);
    }
    await sleep(500);
  }
  return performance.now() - start;
}

async function generation(pool) {
  return (await observer.call('ListGenerations', { pool, limit: 1 })).generations[0];
}

async function isConverged() {
  return (await observer.call('GetClusterStatus', { brief: true })).converged;
}

async function term() {
  const { nodes } = await observer.call('GetClusterStatus', { brief: true });
  return Math.max(...nodes.map(({ report }) => Number(report?.term ?? 0)));
}

function ignoreNoHold(error) {
  if (error.code !== status.FAILED_PRECONDITION) {
    throw error;
  }
}

/** Freezes the member, and resolves to the milliseconds until all three switches have verified a table without it. */
async function detection() {
  let before;
  const begun = performance.now();
  await until('the return of the member', async () => {
    before = await Promise.all(POOLS.map(generation));
    // After a few rounds the flapping guard holds the member back.
    const held = POOLS.filter((_, index) => before[index].eligible < MEMBERS);
    if (performance.now() - begun > RETURN_MILLIS) {
      await Promise.all(held.map((pool) => observer.write('OverrideGuards', { pool, guards: ['GUARD_FLAPPING'] }).catch(ignoreNoHold)));
    }
    return held.length === 0;
  });
  // Probes run once a second, so freeze at a random point of the interval.
  await sleep(1_000 + Math.random() * 1_000);
  await docker('pause', MEMBER);
  const start = performance.now();
  const waits = POOLS.map((pool, index) => {
    const request = { pool, generation: Number(before[index].number) + 1, timeout_millis: LIMIT_MILLIS };
    return observer.call('WaitForGeneration', request, LIMIT_MILLIS + 5_000);
  });
  const verifications = await Promise.all(waits);
  const millis = performance.now() - start;
  const after = await Promise.all(POOLS.map(generation));
  await docker('unpause', MEMBER);
  if (verifications.some(({ proven, missing }) => !proven || missing.length > 0)) {
    throw new Error(`not every node has verified the tables without the member after ${millis.toFixed(0)} ms`);
  }
  if (after.some(({ eligible }) => eligible !== MEMBERS - 1)) {
    throw new Error(`the pools have ${after.map(({ eligible }) => eligible)} eligible members, expected ${MEMBERS - 1} each`);
  }
  return millis;
}

async function detections(what) {
  const times = [];
  for (let round = 1; round <= settings.rounds; round++) {
    times.push(await detection());
    console.error(`${what}, round ${round}: ${times.at(-1).toFixed(0)} ms`);
  }
  return times;
}

/** Counts the changes of the router's routes to the VIPs. */
class RouteMonitor {
  changes = 0;
  #process = spawn('docker', ['exec', '-i', 'quorumlb-router', 'sh', '-c', 'ip -o monitor route & read -r _; kill $!']);

  constructor() {
    createInterface(this.#process.stdout).on('line', (line) => {
      this.changes += /10\.99\.|fd00:99:/.test(line) ? 1 : 0;
    });
  }

  /** Stops the monitor. Throws if it has ended early, and so may have missed a change. */
  end() {
    if (this.#process.exitCode !== null) {
      throw new Error('cannot monitor the routes of quorumlb-router');
    }
    this.#process.stdin.end();
  }
}

/** Clients with a connection and a pool each, which change a weight as often as they can. */
class Writers {
  accepted = [];
  rejected = [];
  unknown = [];
  failed = [];
  #running = true;
  #clients = Array.from({ length: settings.clients }, (_, client) => this.#write(client));

  async #write(client) {
    const cluster = connect(client);
    for (let weight = 50; this.#running; ) {
      const request = { pool: `${PREFIX}${client}`, member: 'm0', weight, options: { request_id: randomUUID() } };
      const start = performance.now();
      try {
        await cluster.attempt('SetMemberWeight', request);
        this.accepted.push(performance.now() - start);
        weight = 150 - weight;
      } catch (error) {
        if (retryHint(error) === undefined) {
          (UNKNOWN.includes(error.code) ? this.unknown : this.failed).push(error);
        } else {
          this.rejected.push(performance.now() - start);
        }
        await pause(values['ignore-hints'] ? 0 : pauseAfter(error));
      }
    }
    cluster.close();
  }

  async end() {
    this.#running = false;
    await Promise.all(this.#clients);
  }
}

/** Runs an operator's commands on a node, and resolves to the number that failed. */
async function operate() {
  let failures = 0;
  // The status may exit with 1, because the member has only just returned.
  for (const [worst, ...command] of [
    [1, 'status'],
    // The other member can have two thirds of the slots, which the disruption guard would keep.
    [0, 'member', 'drain', `${PREFIX}0/m0`],
  ]) {
    await docker('exec', 'quorumlb-n1', 'lbctl', ...command).catch((error) => {
      if (error.code > worst) {
        failures++;
        console.error(error.message);
      }
    });
  }
  return failures;
}

let writers;

async function measure() {
  const hosts = { segment: 'p2', host: ['10.20.0.3'], 'probe-port': '8080' };
  await apply(observer, siteOf(hosts, [], settings.clients, 2));
  await until('convergence', isConverged);
  const quiet = quantile(await detections('member out, without load or quota'), 0.5);
  const firstTerm = await term();
  const routes = new RouteMonitor();
  quotas.forEach((quota) => quota.limit(settings.percent));
  const start = performance.now();
  writers = new Writers();
  await sleep(settings.warmUp * 1_000);
  const loaded = await detections('member out, under load');
  const operatorFailures = await operate();
  await writers.end();
  const seconds = (performance.now() - start) / 1_000;
  const throttled = Math.max(...quotas.map((quota) => quota.throttledPercent()));
  const convergence = await until('convergence after the load', isConverged);
  routes.end();

  figures.add('member out, without load or quota: median', quiet, 'ms');
  figures.add('member out, under load: slowest', Math.max(...loaded), 'ms', 2 * quiet);
  figures.add('elections', (await term()) - firstTerm, 'terms', 0);
  figures.add('changes of the routes to the VIPs', routes.changes, 'changes', 0);
  figures.add('writes with an unknown result', writers.unknown.length, 'writes', 0);
  figures.add('writes that failed without a retry hint', writers.failed.length, 'writes', 0);
  figures.add("an operator's status and drain: failed", operatorFailures, 'commands', 0);
  figures.add('converged after the load, with the quota', convergence, 'ms', LIMIT_MILLIS);
  figures.add('accepted writes', writers.accepted.length, 'writes');
  figures.add('accepted writes: rate', writers.accepted.length / seconds, 'writes/s');
  figures.add('accepted writes: p50', quantile(writers.accepted, 0.5), 'ms');
  figures.add('accepted writes: slowest', quantile(writers.accepted, 1), 'ms');
  figures.add('rejected writes', writers.rejected.length, 'writes');
  figures.add('time to a rejection: p50', quantile(writers.rejected, 0.5), 'ms');
  figures.add('time to a rejection: p99', quantile(writers.rejected, 0.99), 'ms');
  figures.add('quota periods used up, busiest controller', throttled, '%');
  for (const error of [writers.unknown[0], writers.failed[0]].filter(Boolean)) {
    console.error(`first error: ${error.message}`);
  }
}

/** Each step runs even if an earlier one fails. */
async function restore() {
  const steps = [
    ...quotas.map((quota) => () => quota.lift()),
    () => writers?.end(),
    async () => {
      const { stdout } = await docker('inspect', '-f', '{{.State.Paused}}', MEMBER);
      return stdout.trim() === 'true' && docker('unpause', MEMBER);
    },
    () => removeAll(observer),
  ];
  for (const step of steps) {
    try {
      await step();
    } catch (failure) {
      console.error(`bench-overload: cannot restore the lab: ${failure.message}; recreate it: make down up`);
      process.exitCode = 1;
    }
  }
}

const stop = new Promise((_, reject) => {
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
    process.on(signal, () => reject(new Error(`stopped by ${signal}`)));
  }
});
try {
  await Promise.race([measure(), stop]);
} catch (failure) {
  console.error(`bench-overload: ${failure.message}`);
  process.exitCode = 1;
}
aborted.abort();
await restore();
console.log(figures.table());
process.exit(process.exitCode ?? (figures.met() ? 0 : 1));
