package io.cairn.consensus;

import io.cairn.store.command.Versions;

/**
 * The state machine that this peer offers to a cluster that keeps no code.
 *
 * @param checksum the SHA-256 of the state machine's file, in hexadecimal; empty in an embedded peer
 */
public record LocalMachine(Versions.Machine id, String checksum) {}
