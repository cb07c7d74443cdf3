// Turns the failure of a request into a sentence that names its cause.

import { ApiError, NoResponse, get } from "./api.js";
import { hasQuorum, responders } from "./health.js";
import { BadInput } from "./place.js";

const CODE = { DEADLINE_EXCEEDED: 4, PERMISSION_DENIED: 7, UNAVAILABLE: 14, UNAUTHENTICATED: 16 };

export const needsLogin = (failure) => failure instanceof ApiError && (failure.code === CODE.UNAUTHENTICATED || /user name is empty|revision of auth store is old/.test(failure.message));

export const isDenied = (failure) => failure.code === CODE.PERMISSION_DENIED;

export const isCompacted = (failure) => failure instanceof ApiError && failure.message.includes("compacted");

/** Returns the sentence, and whether it describes an outage, during which older data may still be of use. */
export async function explain(failure, signal) {
  if (failure instanceof NoResponse) {
    return { outage: true, text: "This peer does not respond. You can also open the page of another peer." };
  }
  if (failure.code === CODE.UNAVAILABLE || failure.code === CODE.DEADLINE_EXCEEDED) {
    const { members } = await get("cluster", signal).catch(() => ({}));
    return { outage: true, text: members && !hasQuorum(members) ? `This peer cannot reach a quorum: ${responders(members)}.` : "The cluster did not answer in time." };
  }
  return { outage: false, text: refusal(failure) };
}

function refusal(failure) {
  if (failure instanceof BadInput) {
    return failure.message;
  }
  if (isDenied(failure)) {
    return "You do not have permission to read all of this. Enter a name or prefix that you can read.";
  }
  if (failure.message.startsWith("CommonName of client")) {
    return "The JSON API does not accept a client certificate that names a user. Use a certificate without a common name, and log in.";
  }
  if (failure.message.includes("authentication failed")) {
    return "The user name or the password is wrong.";
  }
  return `The request failed: ${failure.message.replace(/^((etcdserver|mvcc|cairn): )+/, "")}.`;
}
