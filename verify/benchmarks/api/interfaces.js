#!/usr/bin/env node
// Times every read RPC, the requests of every web page, the scrape and every read command of lbctl, for each cluster size.
// Prints a table, slowest first. Exits with 1 if a call fails. Deletes its objects at the end, unless --keep is given.

import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { argumentsOf, number } from '../../js-client/arguments.js';
import { Cluster } from '../../js-client/cluster.js';
import { commands, pages, rpcs, scrapes } from './calls.js';
import { quantile } from './figures.js';
import { apply, PREFIX, removeAll, settled, siteOf } from './load.js';

const MEMBERS_PER_POOL = 20;
const FIRST_VIP_PORT = 20_000;
const MILLIS_PER_TICK = 10;

const values = argumentsOf(
  'bench-api --interfaces',
  {
    interfaces: { type: 'boolean' },
    'http-port': { type: 'string', default: '7403' },
    'metrics-port': { type: 'string', default: '7480' },
    // An IPv4 pool with a listener. The new pools get its hosts, mode and VIP.
    like: { type: 'string', default: 'web' },
    members: { type: 'string', multiple: true, default: ['200', '10000'] },
    runs: { type: 'string', default: '3' },
    only: { type: 'string', default: '' },
    // Prints CPU time instead of wall time: that of lbctl plus that of this process, such as a dev cluster.
    'cpu-of': { type: 'string' },
    keep: { type: 'boolean', default: false },
  },
  '[--http-port N] [--metrics-port N] [--like POOL] [--members N]... [--runs N] [--only REGEX] [--cpu-of PID] [--keep]',
);
const cluster = new Cluster(values);

/** Returns the sum of two neighbouring fields of a process's stat file, in milliseconds. */
function cpuMillis(pid, first) {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1).split(' ');
  return (Number(fields[first]) + Number(fields[first + 1])) * MILLIS_PER_TICK;
}

function clock() {
  const [own, ofChildren] = [11, 13];
  return values['cpu-of'] ? cpuMillis(values['cpu-of'], own) + cpuMillis('self', ofChildren) : performance.now();
}

/** Resolves to a manifest of services that resemble an existing one. */
async function servicesOf(members) {
  const { site } = await cluster.call('Export');
  const listener = site.listeners.find(({ pool }) => pool === values.like);
  const servers = site.members.filter(({ pool }) => pool === values.like);
  if (!listener || servers.length === 0) {
    throw new Error(`the pool ${values.like} needs a listener and a member; name another with --like`);
  }
  const addresses = servers.filter(({ segment }) => segment === servers[0].segment).map(({ address }) => address.split(':'));
  const host = [...new Set(addresses.map(([address]) => address))];
  const like = { segment: servers[0].segment, host, 'probe-port': addresses[0][1] };
  const services = siteOf(like, [], Math.ceil(members / MEMBERS_PER_POOL), MEMBERS_PER_POOL);
  for (const [index, pool] of services.pools.entries()) {
    pool.forwarding = site.pools.find(({ name }) => name === values.like).forwarding;
    services.listeners.push({ name: pool.name, pool: pool.name, vip: listener.vip, protocol: 'PROTOCOL_TCP', port: FIRST_VIP_PORT + index });
  }
  for (const object of [...services.pools, ...services.members, ...services.listeners]) {
    object.labels = { bench: 'api' };
  }
  return { ...services, load_balancers: [{ name: `${PREFIX}0`, vip: '198.51.100.1' }], prefix_lists: [{ name: `${PREFIX}0`, prefixes: ['192.0.2.0/24'] }] };
}

/** Creates the services, and resolves to the objects that the calls name. */
async function prepare(members, directory) {
  const site = await servicesOf(members);
  await apply(cluster, site);
  console.error(`${members} members: verified after ${await settled(cluster)} s`);
  const [{ pool, name: member, segment }] = site.members;
  const { nodes, revision } = await cluster.call('GetClusterStatus', { brief: true });
  const { generations } = await cluster.call('ListGenerations', { pool });
  const [{ vip, port }] = site.listeners;
  const origin = `${values.ca ? 'https' : 'http'}://${values.endpoint.replace(/\d+$/, values['http-port'])}`;
  return { pool, member, segment, node: nodes[0].node, revision, generation: generations[0].number, vip, port, origin, directory };
}

/** Resolves to the median time of a call, with the size of a large response. */
async function time(call) {
  const times = [];
  let bytes;
  for (let run = number(values, 'runs', 1, 100); run > 0; run--) {
    await call.before?.();
    const start = clock();
    bytes = await call.run();
    times.push(clock() - start);
  }
  return { millis: quantile(times, 0.5), size: bytes >= 100_000 ? ` (${(bytes / 1e6).toFixed(1)} MB)` : '' };
}

async function measure(rows) {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'bench-api-'));
  for (const members of values.members) {
    const target = await prepare(number({ members }, 'members', 1, 10_000), directory.path);
    for (const calls of [rpcs(cluster, target), scrapes(values, target), pages(values, target), commands(values, target)]) {
      for await (const call of calls) {
        if (new RegExp(values.only).test(call.name)) {
          const result = await time(call).catch((failure) => {
            console.error(`${call.name}: ${failure.message}`);
            process.exitCode = 1;
            return { millis: Infinity, size: ' (failed)' };
          });
          rows.getOrInsert(call.name, []).push(result);
        }
      }
    }
  }
}

const rows = new Map();
const stop = new Promise((_, reject) => {
  for (const signal of ['SIGINT', 'SIGTERM']) {
    process.once(signal, () => reject(new Error(`stopped by ${signal}`)));
  }
});
try {
  await Promise.race([measure(rows), stop]);
} catch (failure) {
  console.error(`bench-api: ${failure.message}`);
  process.exitCode = 1;
}
console.log(`| Median ${values['cpu-of'] ? 'CPU ' : ''}time, ms | ${values.members.map((members) => `${members} members`).join(' | ')} |`);
console.log(`|---|${'---|'.repeat(values.members.length)}`);
for (const [name, results] of [...rows].sort(([, one], [, other]) => other.at(-1).millis - one.at(-1).millis)) {
  console.log(`| ${name} | ${results.map(({ millis, size }) => millis.toFixed(0) + size).join(' | ')} |`);
}
if (!values.keep) {
  await removeAll(cluster);
}
process.exit();
