/**
 * Connections, failover and sessions. Not part of the API: anything here may change in any release.
 *
 * <h2>A client sends few, large batches to the leader</h2>
 *
 * <p>On three peers, the fixed CPU cost of one Raft log entry equals the cost of about 100 KiB of records. A client's
 * batch therefore has up to 1 MiB, and the client waits up to 2 ms for an application with a fixed number of appends in
 * flight to fill the next batch ({@code WriteQueues}). A client that keeps appending or submitting looks up the leader
 * every five seconds, in parallel with its writes ({@code LeaderSearch}). It has only one request in flight per log,
 * which preserves the order of its appends during a failover.
 *
 * <h2>Small writes share a stream</h2>
 *
 * <p>Starting and completing a gRPC call took a tenth of the time of a single append. The client therefore sends
 * appends and commands of up to 1 KiB over a stream, which it keeps open for 100 ms ({@code WriteStreams}). For one
 * append at a time, this raised throughput by 11% (interquartile range 4% to 26%).
 *
 * <p>The peer turns each request into a unary call that passes all interceptors, so tokens, permissions, metrics and
 * traces work as for any other call. An error closes the stream with the status that the call would have had. A larger
 * request is still a separate call, because the peer can delay a call until memory is available, but cannot delay a
 * request on a stream.
 */
@NullMarked
package io.cairn.client.internal;

import org.jspecify.annotations.NullMarked;
