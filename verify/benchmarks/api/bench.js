#!/usr/bin/env node
// Measures the API under load: one large manifest, many writes with many watchers, long lists, and a change of one
// member among ten thousand. Prints a table with the targets and exits with 1 if one is missed. Deletes its
// objects at the end, also when it is interrupted, unless --keep is given.

import { randomUUID } from 'node:crypto';
import { cpus } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import { argumentsOf, number, USAGE } from '../../js-client/arguments.js';
import { Cluster } from '../../js-client/cluster.js';
import { Figures, quantile } from './figures.js';
import { apply, PREFIX, removeAll, settled, siteOf } from './load.js';

const values = argumentsOf(
  'bench-api',
  {
    segment: { type: 'string', default: 'p2' },
    prefix: { type: 'string', default: '10.20.0.0/24' },
    host: { type: 'string', multiple: true, default: ['10.20.0.2', '10.20.0.3'] },
    'probe-port': { type: 'string', default: '8080' },
    // Pool and member counts, for the large manifest and for the member flip.
    'many-pools': { type: 'string', default: '500' },
    'few-members': { type: 'string', default: '20' },
    pools: { type: 'string', default: '200' },
    members: { type: 'string', default: '50' },
    flips: { type: 'string', default: '200' },
    rate: { type: 'string', default: '50' },
    seconds: { type: 'string', default: '60' },
    watchers: { type: 'string', default: '20' },
    // Ends after the writes and keeps their pools, so that the next run starts with a settled cluster.
    keep: { type: 'boolean', default: false },
  },
  '[--segment NAME --prefix NETWORK] [--host ADDRESS]... [--probe-port N] [--many-pools N] [--few-members N]' +
    ' [--pools N] [--members N] [--flips N] [--rate N] [--seconds N] [--watchers N] [--keep]',
);
const settings = numbers();
const figures = new Figures();
const cluster = new Cluster(values);
let failure;

function numbers() {
  const at = (option, least, most) => number(values, option, least, most);
  try {
    at('probe-port', 1, 65_535);
    return {
      manyPools: at('many-pools', 1, 2_000),
      fewMembers: at('few-members', 1, 256),
      pools: at('pools', 2, 2_000),
      members: at('members', 2, 256),
      flips: at('flips', 1, 100_000),
      rate: at('rate', 1, 1_000),
      seconds: at('seconds', 1, 3_600),
      watchers: at('watchers', 0, 200),
    };
  } catch (wrong) {
    console.error(`bench-api: ${wrong.message}`);
    process.exit(USAGE);
  }
}

/** A watcher with its own connection. Counts the change events of the benchmark's members. */
class Watcher {
  changed = 0;
  #cluster = new Cluster(values);
  #watch;

  /** Resolves once the watch has started. */
  begun() {
    return new Promise((resolve, reject) => {
      this.#watch = this.#cluster.watch((answer) => {
        for (const { member } of answer.events) {
          this.changed += member?.kind === 'CHANGE_KIND_CHANGED' && member.member.pool.startsWith(PREFIX) ? 1 : 0;
        }
        resolve();
      }, reject);
    });
  }

  breaks() {
    return this.#watch.breaks();
  }

  end() {
    this.#watch.end();
    this.#cluster.close();
  }
}

/**
 * Returns the number of events that watchers missed, once no more arrive. A write without a response may still have been
 * committed, so every watcher must receive each event that any watcher received.
 */
async function missedEvents(watchers, done) {
  let most = done;
  const missing = () => {
    most = Math.max(most, ...watchers.map(({ changed }) => changed));
    return watchers.reduce((sum, { changed }) => sum + most - changed, 0);
  };
  for (const end = Date.now() + 60_000; missing() > 0 && Date.now() < end; ) {
    await pause(50);
  }
  return missing();
}

/** Returns the CPU time that this host has used since its boot. In the lab, that includes all nodes and switches. */
function hostCpuMillis() {
  return cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0);
}

/** Writes at a fixed rate in an open loop. Each latency counts from the write's scheduled time. */
async function writes() {
  const watchers = Array.from({ length: settings.watchers }, () => new Watcher());
  await Promise.all(watchers.map((watcher) => watcher.begun()));
  const count = settings.rate * settings.seconds;
  const latencies = [];
  const asked = [];
  const errors = [];
  // The write that would revert a rejected one changes nothing, and has no revision or event of its own.
  const revisions = new Set();
  let last = { revision: 0 };
  const cpuBefore = hostCpuMillis();
  const start = performance.now();
  for (let i = 0; i < count; i++) {
    const due = start + (i * 1_000) / settings.rate;
    await pause(Math.max(0, due - performance.now()));
    const round = Math.floor(i / settings.manyPools);
    const request = {
      pool: `${PREFIX}${i % settings.manyPools}`,
      member: `m${Math.floor(round / 2) % settings.fewMembers}`,
      weight: round % 2 === 0 ? 50 : 100,
    };
    asked.push(
      cluster.write('SetMemberWeight', request).then(
        ({ revision }) => {
          latencies.push(performance.now() - due);
          revisions.add(Number(revision));
          last = Number(revision) > Number(last.revision) ? { pool: request.pool, revision } : last;
        },
        (refusal) => errors.push(refusal),
      ),
    );
  }
  await Promise.all(asked);
  const took = (performance.now() - start) / 1_000;
  // Pools get their generations in arrival order, so the last write shows how far they have fallen behind.
  if (last.pool !== undefined) {
    await cluster.verified(last.pool, last.revision);
  }
  const lag = performance.now() - start - took * 1_000;
  const cpu = hostCpuMillis() - cpuBefore;
  const busy = cpu / cpus().length / (performance.now() - start);
  const missed = await missedEvents(watchers, revisions.size);
  const broken = watchers.reduce((sum, watcher) => sum + watcher.breaks(), 0);
  watchers.forEach((watcher) => watcher.end());
  const what = `${count} writes, ${settings.rate}/s, ${settings.watchers} watchers`;
  figures.add(`${what}: failed`, errors.length, 'writes', 0);
  figures.add(`${what}: time for all`, took, 's', settings.seconds + 2);
  figures.add(`${what}: committed`, latencies.length / took, 'writes/s');
  figures.add(`${what}: p50`, quantile(latencies, 0.5), 'ms', 300);
  figures.add(`${what}: p99`, quantile(latencies, 0.99), 'ms');
  figures.add(`${what}: last write verified by all after`, lag, 'ms', 2_000);
  figures.add(`${what}: CPU time of this host per write`, cpu / count, 'ms');
  figures.add(`${what}: CPUs of this host busy`, 100 * busy, '%');
  figures.add(`${what}: events missed by a watcher`, missed, 'events', 0);
  figures.add(`${what}: watch streams broken`, broken, 'times', 0);
  if (errors.length > 0) {
    console.error(`first error: ${errors[0].message}`);
  }
}

async function listing(members) {
  const times = [];
  for (let i = 0; i < 5; i++) {
    const start = performance.now();
    const listed = await cluster.list('ListMembers', 'members');
    times.push(performance.now() - start);
    if (listed.length < members) {
      throw new Error(`${listed.length} members are listed, must be ${members} at least`);
    }
  }
  figures.add(`list ${members} members, median of 5`, quantile(times, 0.5), 'ms', 1_000);
}

/** Generations by pool, and the flow-mods that all switches were sent. */
async function standing() {
  const { pools, nodes } = await cluster.call('GetClusterStatus');
  return {
    generations: new Map(pools.map(({ name, generation }) => [name, Number(generation)])),
    flowMods: nodes.reduce((sum, { report }) => sum + Number(report?.datapath?.flow_mods_sent ?? 0), 0),
    nodes: nodes.length,
  };
}

/** Drains and enables members, one at a time. Each change must affect only one pool. */
async function flips() {
  const decided = new Map();
  const wake = new Map();
  const watch = cluster.watch(
    ({ events }) => {
      for (const { generation } of events.filter((one) => one.event === 'generation')) {
        const key = `${generation.pool} ${generation.number}`;
        decided.set(key, performance.now());
        wake.get(key)?.();
      }
    },
    (refusal) => {
      failure = refusal;
    },
  );
  const before = await standing();
  const due = new Map(before.generations);
  const verifications = [];
  const wholes = [];
  try {
    for (let i = 0; i < settings.flips; i++) {
      const pair = Math.floor(i / 2);
      const pool = `${PREFIX}${pair % settings.pools}`;
      const request = { pool, member: `m${pair % settings.members}` };
      const key = `${pool} ${due.get(pool) + 1}`;
      due.set(pool, due.get(pool) + 1);
      const start = performance.now();
      const { revision } = await cluster.write(i % 2 === 0 ? 'DrainMember' : 'EnableMember', request, {
        request_id: randomUUID(),
      });
      await cluster.verified(pool, revision);
      const end = performance.now();
      if (!decided.has(key)) {
        // The verification may arrive before the watch event.
        await Promise.race([new Promise((then) => wake.set(key, then)), pause(5_000)]);
      }
      if (!decided.has(key)) {
        throw failure ?? new Error(`the watch did not deliver generation ${key}`);
      }
      verifications.push(Math.max(0, end - decided.get(key)));
      wholes.push(end - start);
    }
  } finally {
    watch.end();
  }
  const after = await standing();
  const others = [...after.generations].filter(([name, generation]) => generation !== (due.get(name) ?? 0)).length;
  const what = `one of ${settings.members} members flips, ${settings.pools} pools, n=${settings.flips}`;
  figures.add(`${what}: decided -> verified by all, p50`, quantile(verifications, 0.5), 'ms');
  figures.add(`${what}: decided -> verified by all, p99`, quantile(verifications, 0.99), 'ms', 1_000);
  figures.add(`${what}: requested -> verified by all, p99`, quantile(wholes, 0.99), 'ms');
  figures.add(`${what}: pools rebuilt unnecessarily`, others, 'pools', 0);
  const each = (after.flowMods - before.flowMods) / settings.flips / after.nodes;
  figures.add(`${what}: flow-mods for each flip and node`, each, 'flows', 256);
}

async function measure(segments) {
  const large = await apply(cluster, siteOf(values, segments, settings.manyPools, settings.fewMembers));
  figures.add(`apply ${settings.manyPools} pools x ${settings.fewMembers} members`, large, 'ms', 5_000);
  figures.add('until every member is eligible and verified by every node', await settled(cluster), 's');
  await listing(settings.manyPools * settings.fewMembers);
  await writes();
  if (values.keep) {
    return;
  }
  await removeAll(cluster, segments[0]?.name);
  const wide = await apply(cluster, siteOf(values, segments, settings.pools, settings.members));
  figures.add(`apply ${settings.pools} pools x ${settings.members} members`, wide, 'ms');
  await settled(cluster);
  await flips();
}

const found = await cluster.list('ListSegments', 'segments').catch((refusal) => {
  console.error(`bench-api: ${values.endpoint}: ${refusal.message}`);
  process.exit(1);
});
const segments = found.some(({ name }) => name === values.segment)
  ? []
  : [{ name: values.segment, prefix: values.prefix }];
const stop = new Promise((_, reject) => {
  for (const signal of ['SIGINT', 'SIGTERM']) {
    process.once(signal, () => reject(new Error(`stopped by ${signal}`)));
  }
});
try {
  await Promise.race([measure(segments), stop]);
} catch (failure) {
  console.error(`bench-api: ${failure.message}`);
  process.exitCode = 1;
}
try {
  if (!values.keep) {
    await removeAll(cluster, segments[0]?.name);
  }
} catch (failure) {
  console.error(`bench-api: cannot delete the objects whose names begin with ${PREFIX}: ${failure.message}`);
  process.exitCode = 1;
}
console.log(figures.table());
process.exit(process.exitCode ?? (figures.met() ? 0 : 1));
