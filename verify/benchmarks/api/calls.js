// The calls that interfaces.js times. They come from the .proto files, lbctl's generated reference and a real browser, so that
// none is missed. Each has a name, and a function `run` that resolves to the bytes of the response if they are known.

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { buffer } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { METHODS } from '../../js-client/cluster.js';

const ROOT = join(import.meta.dirname, '../../..');
const CALL_MILLIS = 60_000;
const SCRAPE_CACHE_MILLIS = 1_000;

/** The RPCs without write options that change something. */
const ACTIONS = new Set(['OfferJoin', 'RenewCertificates', 'TransferLeadership', 'ServeAlone']);
/** The commands without --dry-run that change something, never end or need no cluster. */
const NOT_READS = /^(ca|config|dev|maglev|completion|schema|watch|cluster recover|pool upgrade|webhook test)\b/;

/** Yields the read RPCs. A list has all its pages. */
export function* rpcs(cluster, { pool, member, node, revision, generation, vip, port }) {
  const requests = {
    GetPoolSlots: { pool },
    ListGenerations: { pool },
    GetPoolPlan: { pool },
    ExplainMember: { pool, member },
    DiffGenerations: { pool, from: generation },
    WaitForGeneration: { pool, generation },
    GetService: { name: pool },
    GetNodeStatus: { node },
    GetNodeMaintenance: { node },
    GetTraffic: { include_members: true },
    ListChanges: { after_index: 0, wait_millis: 1 },
    DiffRevisions: { from_revision: revision - 1 },
    LinearizableRead: { list_nodes: {} },
    // A viewer may not call these.
    TracePacket: { packet: { protocol: 6, source_address: '192.0.2.1', source_port: 40_000, destination_address: vip, destination_port: port } },
    ListClientConnections: {},
    Backup: { secrets: 'BACKUP_SECRETS_OMIT' },
    DryRun: { drain_member: { pool, member } },
  };
  for (const [name, { requestType, responseStream, options }] of Object.entries(METHODS)) {
    const has = (field) => requestType.type.field.some((one) => one.name === field);
    if (has('options') || ACTIONS.has(name)) {
      continue;
    }
    if (options['(required_role)'] !== 'ROLE_VIEWER' && !requests[name]) {
      throw new Error(`calls.js does not know whether ${name} is a read`);
    }
    const firstResponse = () => {
      const { promise, resolve, reject } = Promise.withResolvers();
      return promise.finally(cluster.watch(() => resolve(), reject).end);
    };
    const allPages = async () => {
      let page_token = '';
      do {
        ({ next_page_token: page_token } = await cluster.call(name, { ...requests[name], page_token }, CALL_MILLIS));
      } while (page_token && has('page_token'));
    };
    yield { name: `RPC ${name}`, run: responseStream ? firstResponse : allPages };
  }
}

/** Resolves to the size of the response's body. A request with a body is a POST. */
async function request({ ca, cert, key, 'token-file': token }, url, headers, body) {
  const authorization = token ? { authorization: `Bearer ${token.toString().trim()}` } : {};
  const options = { ca, cert, key, method: body ? 'POST' : 'GET', headers: { ...headers, ...authorization }, signal: AbortSignal.timeout(CALL_MILLIS) };
  const [response] = await once((ca ? https : http).request(url, options).end(body), 'response');
  const content = await buffer(response);
  if (response.statusCode !== 200) {
    throw new Error(`${url}: HTTP ${response.statusCode}: ${content}`);
  }
  return content.length;
}

/** Yields the scrape as Prometheus requests it, and uncompressed. */
export function* scrapes(values, { origin }) {
  // A node with access control serves its metrics on the API's port.
  const url = `${values.ca ? origin : origin.replace(/\d+$/, values['metrics-port'])}/metrics`;
  for (const encoding of ['gzip', 'identity']) {
    yield {
      name: `/metrics, ${encoding}`,
      before: () => pause(SCRAPE_CACHE_MILLIS),
      run: () => request(values, url, { 'accept-encoding': encoding }),
    };
  }
}

/** Yields the API requests of each web page, which a browser records first. They are then sent one after the other. */
export async function* pages(values, { origin, pool, node }) {
  const paths = { overview: '/', search: `/?q=${pool}`, service: `/services/${pool}`, node: `/nodes/${node}` };
  const identity = values.cert ? ['--certificate', values.files.cert, '--key', values.files.key, '--origin', origin] : [];
  const browser = spawn(process.execPath, [join(ROOT, 'verify/web-ui/browser.js'), ...identity], { stdio: ['pipe', 'pipe', 'inherit'] });
  // A page has made all its requests when it repeats one.
  const record = (path) => `
    await page.goto('about:blank');
    const calls = new Map();
    const repeats = (call) => call.method() === 'POST' && calls.size === calls.set(call.url() + call.postData(), [call.url(), call.postData()]).size;
    let repeated = 0;
    await Promise.all([page.waitForRequest((call) => repeats(call) && ++repeated > 1), page.goto('${origin}${path}')]);
    return [...calls.values()];`;
  const ended = once(browser, 'close');
  browser.stdin.end(Object.values(paths).map((path) => `${JSON.stringify(record(path))}\n`).join(''));
  const recorded = (await Array.fromAsync(createInterface({ input: browser.stdout }))).map((line) => JSON.parse(line));
  await ended;
  for (const [index, page] of Object.keys(paths).entries()) {
    const run = async () => {
      const { value: calls, error = 'the browser has ended' } = recorded[index] ?? {};
      if (!calls) {
        throw new Error(error);
      }
      let bytes = 0;
      for (const [url, body] of calls) {
        bytes += await request(values, url, { 'content-type': 'application/json' }, body);
      }
      return bytes;
    };
    yield { name: `Web UI, ${page}`, run };
  }
}

/** Runs lbctl and returns its output. Exit code 1 without a message reports a state, such as a degraded service. */
function lbctl({ files }, origin, line) {
  const program = process.env.LBCTL ?? join(process.env.QUORUMLB_MEASURED ?? ROOT, 'lbctl/target/lbctl/bin/lbctl');
  const access = Object.entries(files).flatMap(([option, file]) => [option === 'token-file' ? `--${option}` : `--tls-${option}`, file]);
  const words = [...line.split(' '), '--endpoints', origin, '--timeout', `${CALL_MILLIS}ms`, ...access];
  const { status, stdout, stderr, error } = spawnSync(program, words, { maxBuffer: Infinity });
  if (status !== 0 && (status !== 1 || stdout.length === 0)) {
    throw error ?? new Error(`exit code ${status}: ${stderr}`);
  }
  return stdout;
}

/** Yields the read commands, and a drain. */
export function* commands(values, { origin, pool, member, segment, generation, vip, port, directory }) {
  const run = (line) => lbctl(values, origin, line);
  const manifest = join(directory, 'site.yaml');
  writeFileSync(manifest, run('export -l bench'));
  const objects = { SERVICE: pool, LB: pool, LISTENER: pool, 'PREFIX-LIST': pool, POOL: pool, 'POOL/MEMBER': `${pool}/${member}`, SEGMENT: segment };
  const withArguments = {
    top: '--once',
    trace: `tcp 192.0.2.1:40000 ${vip}:${port}`,
    'pool diff': `${pool} ${generation}`,
    diff: manifest,
    validate: manifest,
    backup: `${join(directory, 'backup')} --replace --omit-secrets`,
  };
  const reads = /\b(list|show|stats|status|doctor|events|slots|plan|wait|history|member-setup|explain|export|audit|nodes|leader|drops)$/;
  for (const section of readFileSync(join(ROOT, 'docs/reference/lbctl.md'), 'utf8').split(/^#+ (?=lbctl )/m).slice(1)) {
    const [, name, parameters] = /^lbctl (.+) \[OPTIONS](.*)$/m.exec(section) ?? [];
    if (!name || section.includes('`--dry-run`') || NOT_READS.test(name)) {
      continue;
    }
    if (!reads.test(name) && !withArguments[name]) {
      throw new Error(`calls.js does not know whether 'lbctl ${name}' is a read`);
    }
    const required = parameters.split(' ').filter((word) => /^[A-Z]/.test(word));
    const line = `${name} ${withArguments[name] ?? required.map((word) => objects[word]).join(' ')}`.trim();
    yield { name: `lbctl ${name}`, run: async () => run(line).length };
  }
  yield { name: 'lbctl export --minimal', run: async () => run('export --minimal').length };
  const enable = `member enable ${pool}/${member}`;
  yield { name: 'lbctl member drain', before: () => run(enable), run: async () => run(`member drain ${pool}/${member}`).length };
  run(enable);
}
