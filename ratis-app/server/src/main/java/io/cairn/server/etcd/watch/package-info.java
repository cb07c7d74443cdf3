/**
 * etcd's Watch service. Start with {@code WatchService} for the API, and {@code WatchDispatcher} for the delivery of
 * events.
 *
 * <h2>Watches read the published state</h2>
 *
 * <p>A watch must see every event once and in order, even when a snapshot replaces the store, and it must not slow down
 * writes. Each watch is therefore a cursor into the store's history. One thread ({@code WatchPump}) reads new events
 * from the history and delivers them to the streams that are ready. A client that does not read falls behind and
 * catches up later. Compacted events are deleted only after the watches that keep up have received them. Revisions that
 * are applied together share one response.
 *
 * <p>A revision with more than 2 MiB of events is streamed from the history to all its watchers in one pass. Other
 * watches wait during that pass.
 *
 * <h2>Hazards and their guards</h2>
 *
 * <ul>
 *   <li>A watch misses events when a snapshot is installed. Guarded by {@code WatchPump}. Tested by
 *       {@code WatchDispatcherTest} and {@code WatchIT}.
 * </ul>
 */
@NullMarked
package io.cairn.server.etcd.watch;

import org.jspecify.annotations.NullMarked;
