import { token } from './token.js';

/** Calls the API of the node that served the page, with the user's permissions. */
const SERVICE = '/quorumlb.v1.ControlService/';
const TIMEOUT_MILLIS = 10_000;
const UNAUTHORIZED = 401;
const FORBIDDEN = 403;

/** An error response from the node. */
export class ApiError extends Error {
  /**
   * @param {number} status HTTP status
   * @param {string} code gRPC code, for example NOT_FOUND
   * @param {string} message
   */
  constructor(status, code, message) {
    super(message);
    this.status = status;
    this.code = code;
  }

  /** Whether other credentials could succeed. */
  get needsSignIn() {
    return this.status === UNAUTHORIZED || this.status === FORBIDDEN;
  }
}

/**
 * Calls an RPC.
 * @template {keyof Api.Reads} M
 * @param {M} method a read-only RPC
 * @param {Api.Reads[M][0]} request
 * @returns {Promise<Api.Reads[M][1]>}
 */
export async function call(method, request) {
  const bearer = token();
  const response = await fetch(SERVICE + method, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json', ...(bearer ? { Authorization: `Bearer ${bearer}` } : {}) },
    body: JSON.stringify(request),
    signal: AbortSignal.timeout(TIMEOUT_MILLIS),
  });
  if (response.ok) return response.json();
  throw await toError(response);
}

/**
 * @param {Response} response
 * @returns {Promise<ApiError>}
 */
async function toError(response) {
  const text = await response.text();
  try {
    const { error } = JSON.parse(text);
    return new ApiError(response.status, error.status, error.message);
  } catch {
    return new ApiError(response.status, '', text.slice(0, 200) || `HTTP ${response.status}`);
  }
}
