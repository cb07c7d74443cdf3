/**
 * etcd's Lease service. Start with {@code LeaseService} for the API, and {@code Lessor} for the deadlines. Only the
 * leader tracks deadlines, and the other peers forward their calls to it.
 *
 * <h2>Only the leader tracks deadlines</h2>
 *
 * <p>Reading a clock would make the store nondeterministic, so deadlines exist only in the leader's memory. The command
 * that expires a lease names the term in which the leader made the decision, and has no effect in a later term. A
 * deposed leader therefore cannot expire a lease that was renewed in the meantime. A renewal is acknowledged only after
 * a majority has confirmed the leader. Automatic compaction needs no such check, because an old revision only gets
 * older.
 *
 * <h2>The remaining TTL survives a change of leader</h2>
 *
 * <p>Renewals are not in the Raft log, so a new leader has to give every lease its full TTL. If leadership moved often,
 * leases would never expire. The new leader therefore requests the remaining TTLs from its predecessor. If that peer is
 * unreachable, the full TTLs apply.
 *
 * <h2>Hazards and their guards</h2>
 *
 * <ul>
 *   <li>A lease expires in a cluster that is being migrated from etcd, so the two clusters' revisions diverge. Guarded
 *       by {@code Lease.MIGRATION} and {@code LeaseSchedule}. Tested by {@code LessorTest} and {@code FromEtcdIT}.
 *   <li>A lease is renewed after a follower has acknowledged its revocation. Guarded by {@code LeaseSchedule}. Tested
 *       by {@code LessorTest}.
 *   <li>A deposed leader expires a lease that was renewed in the meantime. Guarded by {@code LeaseExpire} and
 *       {@code Lessor}. Tested by {@code LeaseTest}, {@code LessorTest} and {@code LeaseIT}.
 * </ul>
 */
@NullMarked
package io.cairn.server.etcd.lease;

import org.jspecify.annotations.NullMarked;
