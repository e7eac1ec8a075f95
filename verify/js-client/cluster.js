// A connection to one node, built from the .proto files alone.

import grpc from '@grpc/grpc-js';
import loader from '@grpc/proto-loader';
import { randomUUID } from 'node:crypto';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { checkServerIdentity } from 'node:tls';

const PROTO = join(import.meta.dirname, '../../proto/src/main/proto');
const ANSWER_BYTES_MAX = 64 << 20;
const CALL_MILLIS = 10_000;
const WRITE_MILLIS = 30_000;
const PAUSE_MILLIS = 200;
// A node sends a keepalive every ten seconds, so a stream that is silent for longer than this is dead.
const SILENCE_MILLIS = 25_000;
const STREAM_MILLIS = 600_000;
const PAGE_SIZE = 5_000;
const IN_DOUBT = [grpc.status.UNAVAILABLE, grpc.status.UNKNOWN, grpc.status.DEADLINE_EXCEEDED];

export const { status } = grpc;

const schema = grpc.loadPackageDefinition(
  loader.loadSync('quorumlb/v1/control.proto', {
    includeDirs: [PROTO],
    keepCase: true,
    longs: String,
    enums: String,
    defaults: true,
    oneofs: true,
  }),
);

/** The definitions of the RPCs, by name. */
export const METHODS = schema.quorumlb.v1.ControlService.service;

/** Returns the milliseconds for which an overloaded node asks the client to wait; undefined for any other error. */
export function retryHint(refusal) {
  const [hint] = refusal.metadata?.get('grpc-retry-pushback-ms') ?? [];
  return hint === undefined ? undefined : Number(hint);
}

/** Returns the pause before a retry. Jitter keeps the clients of an overloaded node from returning together. */
export function pauseAfter(refusal) {
  const hint = retryHint(refusal);
  return hint === undefined ? PAUSE_MILLIS : hint * (1 + Math.random() / 4);
}

/** Returns the channel's credentials, and the channel options that they need. */
function securityOf({ endpoint, ca, cert, key }) {
  if (ca === undefined) {
    return { credentials: grpc.credentials.createInsecure() };
  }
  const host = endpoint.replace(/:\d+$/, '').replace(/^\[(.*)]$/, '$1');
  if (!isIP(host)) {
    return { credentials: grpc.credentials.createSsl(ca, key, cert) };
  }
  // grpc-js sends the host as the TLS server name, and Node.js rejects an IP address there.
  // Send a placeholder instead, and still verify the certificate against the address.
  return {
    credentials: grpc.credentials.createSsl(ca, key, cert, {
      checkServerIdentity: (_, certificate) => checkServerIdentity(host, certificate),
    }),
    options: { 'grpc.ssl_target_name_override': 'quorumlb.invalid' },
  };
}

/** One node's API. Every call has a deadline, every write a request id. */
export class Cluster {
  #service;
  #metadata = new grpc.Metadata();

  /** @param values endpoint and credentials, as argumentsOf returns them */
  constructor(values) {
    const { credentials, options } = securityOf(values);
    // A separate connection per instance, even to the same node.
    this.#service = new schema.quorumlb.v1.ControlService(values.endpoint, credentials, {
      ...options,
      'grpc.max_receive_message_length': ANSWER_BYTES_MAX,
      'grpc.use_local_subchannel_pool': 1,
    });
    if (values['token-file'] !== undefined) {
      this.#metadata.set('authorization', `Bearer ${values['token-file'].toString('utf8').trim()}`);
    }
  }

  /** Makes one call, and repeats it as long as an overloaded node's retry hint fits into the time. */
  async call(method, request = {}, millis = CALL_MILLIS) {
    for (const end = Date.now() + millis; ; ) {
      try {
        return await this.attempt(method, request, millis);
      } catch (refusal) {
        if (retryHint(refusal) === undefined || Date.now() + retryHint(refusal) > end) {
          throw refusal;
        }
        await pause(pauseAfter(refusal));
      }
    }
  }

  /** Makes one attempt and resolves to its response. Rejects with an error whose code is one of `status`. */
  attempt(method, request = {}, millis = CALL_MILLIS) {
    return new Promise((resolve, reject) => {
      const options = { deadline: Date.now() + millis };
      this.#service[method](request, this.#metadata, options, (refusal, answer) => {
        if (refusal) {
          reject(refusal);
        } else {
          resolve(answer);
        }
      });
    });
  }

  /** Fetches all pages of a list call and resolves to the concatenation of the named field. */
  async list(method, field, request = {}) {
    const all = [];
    let page_token = '';
    do {
      const answer = await this.call(method, { ...request, page_size: PAGE_SIZE, page_token });
      all.push(...answer[field]);
      page_token = answer.next_page_token ?? '';
    } while (page_token !== '');
    return all;
  }

  /**
   * Makes one write. Retries it with the same request ID while the outcome is unknown; the cluster applies it once.
   *
   * @param options an optional request_id and expected_revision
   * @param millis the deadline of one attempt
   */
  async write(method, request, options = {}, millis = CALL_MILLIS) {
    const asked = { ...request, options: { request_id: randomUUID(), ...options } };
    const end = Date.now() + WRITE_MILLIS;
    for (;;) {
      try {
        return await this.attempt(method, asked, millis);
      } catch (refusal) {
        if (!IN_DOUBT.includes(refusal.code) || Date.now() > end) {
          throw refusal;
        }
        await pause(pauseAfter(refusal));
      }
    }
  }

  /** Waits until this node has applied the revision. */
  async reached(revision, millis = 60_000) {
    for (const end = Date.now() + millis; ; await pause(PAUSE_MILLIS)) {
      const { revision: present } = await this.call('ListSegments');
      if (BigInt(present) >= BigInt(revision)) {
        return;
      }
      if (Date.now() > end) {
        throw new Error(`the node is at revision ${present} after ${millis} ms, ${revision} is committed`);
      }
    }
  }

  /** Waits until every reachable node has verified a generation of the pool that reflects the revision. Returns its number. */
  async verified(pool, revision, millis = 30_000) {
    const verification = await this.call('WaitForGeneration', { pool, revision, timeout_millis: millis }, millis + 2_000);
    if (!verification.proven) {
      const why = verification.missing.map(({ node, reason }) => `${node} (${reason})`).join(', ');
      throw new Error(`revision ${revision} of pool ${pool} is not verified after ${millis} ms: ${why || 'no node has installed it'}`);
    }
    return Number(verification.generation);
  }

  /**
   * Watches the cluster's commits from now on, and resumes after the last response when the stream breaks.
   *
   * @param take called with each response, including the first and empty ones
   * @param fail called with an error that resuming cannot fix
   * @returns end() stops the watch; breaks() returns how often the stream broke
   */
  watch(take, fail) {
    let call;
    let silence;
    let ended = false;
    let breaks = 0;
    let after;
    const follow = () => {
      const request = after === undefined ? {} : { after_index: after };
      call = this.#service.Watch(request, this.#metadata, { deadline: Date.now() + STREAM_MILLIS });
      const hear = () => {
        clearTimeout(silence);
        silence = setTimeout(() => call.cancel(), SILENCE_MILLIS);
      };
      hear();
      call.on('data', (answer) => {
        hear();
        after = answer.index;
        take(answer);
      });
      call.on('error', (refusal) => {
        clearTimeout(silence);
        if (ended) {
          return;
        }
        breaks++;
        if (IN_DOUBT.includes(refusal.code) || refusal.code === status.CANCELLED) {
          setTimeout(() => ended || follow(), pauseAfter(refusal));
        } else {
          fail(refusal);
        }
      });
    };
    follow();
    return {
      breaks: () => breaks,
      end: () => {
        ended = true;
        clearTimeout(silence);
        call.cancel();
      },
    };
  }

  close() {
    this.#service.close();
  }
}
