import { token } from './token.js';

/** Asks the node that has served the page, with the rights of who looks. */
const SERVICE = '/quorumlb.v1.ControlService/';
const PATIENCE_MILLIS = 5_000;
const UNAUTHORIZED = 401;
const FORBIDDEN = 403;

/** What the node says instead of an answer. */
export class Refusal extends Error {
  /**
   * @param {number} status of HTTP
   * @param {string} code of gRPC, for example NOT_FOUND
   * @param {string} message
   */
  constructor(status, code, message) {
    super(message);
    this.status = status;
    this.code = code;
  }

  /** Whether somebody else may be let in. */
  get unknownCaller() {
    return this.status === UNAUTHORIZED || this.status === FORBIDDEN;
  }
}

/**
 * Makes one call.
 * @template {keyof Api.Reads} M
 * @param {M} method one that changes nothing
 * @param {Api.Reads[M][0]} request
 * @returns {Promise<Api.Reads[M][1]>}
 */
export async function ask(method, request) {
  const known = token();
  const answer = await fetch(SERVICE + method, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json', ...(known ? { Authorization: `Bearer ${known}` } : {}) },
    body: JSON.stringify(request),
    signal: AbortSignal.timeout(PATIENCE_MILLIS),
  });
  if (answer.ok) return answer.json();
  throw await refusal(answer);
}

/**
 * @param {Response} answer
 * @returns {Promise<Refusal>}
 */
async function refusal(answer) {
  const text = await answer.text();
  try {
    const { error } = JSON.parse(text);
    return new Refusal(answer.status, error.status, error.message);
  } catch {
    return new Refusal(answer.status, '', text.slice(0, 200) || `HTTP ${answer.status}`);
  }
}
