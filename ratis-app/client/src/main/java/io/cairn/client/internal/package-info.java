/**
 * Connections, failover and sessions. Not part of the API: anything here may change in any release.
 *
 * <h2>A client sends few, large batches to the leader</h2>
 *
 * <p>On three peers, the fixed CPU cost of one Raft log entry equals the cost of about 100 KiB of records. A client's
 * batch therefore has up to 1 MiB, and the client waits up to 2 ms for an application with a fixed number of appends in
 * flight to fill the next batch ({@code Chain}). A client that keeps appending or submitting looks up the leader
 * every five seconds, in parallel with its writes ({@code LeaderSearch}). Small batches are sent one at a time. Large ones are pipelined, so that the network, the disks and the processors work at the same time. The cluster applies a pipelined batch only directly after its predecessor, which preserves the order during a failover ({@code SessionPool.Series}).
 *
 * <h2>Independent requests share a batch</h2>
 *
 * <p>A call and its session row cost more than a small write. Requests that wait in the {@code Pipeline} therefore share
 * one call ({@code batch.proto}). A peer does not explain why it left a request of a batch unserved. The client repeats
 * that request in a call of its own, so that validation, the quota and suspensions have one implementation, which older
 * servers have too.
 *
 * <h2>Writes share a stream</h2>
 *
 * <p>Starting and completing a gRPC call took a tenth of the time of a single append. The client therefore sends the appends and commands of a session over one stream, which stays open while it is in use ({@code CallStreams}).
 *
 * <p>The peer turns each request into a unary call that passes all interceptors, so tokens, permissions, metrics and
 * traces work as for any other call. An error closes the stream with the status that the call would have had.
 */
@NullMarked
package io.cairn.client.internal;

import org.jspecify.annotations.NullMarked;
