package io.cairn.consensus;

import io.cairn.store.model.Versions;

/**
 * The state machine that is installed on this peer. It is used if the cluster does not store the state machine's code.
 *
 * @param checksum the SHA-256 of the state machine's file, in hexadecimal; empty in an embedded peer
 */
public record LocalMachine(Versions.Machine id, String checksum) {}
