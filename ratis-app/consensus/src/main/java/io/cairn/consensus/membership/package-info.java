/**
 * Membership changes, which any peer accepts and the leader validates and executes. Start with {@code ChangePlanner}
 * for the rules and {@code MemberChangeExecutor} for their execution.
 *
 * <h2>A new member counts only after it has joined</h2>
 *
 * <p>In etcd, a new voter counts immediately, so a cluster that grows from one member to two cannot write until the
 * second is up. In Cairn, {@code cairn member add} only reserves a member ID, which one data directory can claim. The
 * new peer enters the configuration as a learner as soon as it requests to join, so its catch-up delays no other
 * change. The leader promotes it once it is in sync. A peer that has lost its disk joins in the same way, and replaces
 * at most one member ({@code Predecessor}).
 *
 * <h2>A spare's takeover is recorded before it begins</h2>
 *
 * <p>A spare takes over in two configuration changes. The voter that is down is removed first, so that the majority
 * never depends on it. If the leader failed between the two changes, the next leader would find a smaller cluster and
 * no reason to promote anyone. The leader therefore first commits a vacancy ({@code SpareTable}), which any later
 * leader fills.
 *
 * <p>The vacancy and an operator's maintenance mark are both commands, and whichever comes second in the Raft log is
 * rejected. A successful {@code cairn member maintenance} therefore guarantees that no spare replaces the member.
 *
 * <h2>The plan that was checked is the plan that runs</h2>
 *
 * <p>A takeover is planned once, from one test of the members, like an operator's change. Its first step is irreversible,
 * so no later step has a check of its own that could reject it. A plan stops only if the voters change under it.
 *
 * <h2>A dry run uses the real planner</h2>
 *
 * <p>{@code ChangePlanner} turns each change into steps, and checks the quorum after each step. The leader then
 * executes the steps, or returns them for {@code --plan}. The command line has no rules of its own that could differ.
 *
 * <h2>A removed peer stops permanently</h2>
 *
 * <p>Ratis stops replicating to a removed peer before that peer learns of its removal, so the peer would wait forever.
 * The leader therefore notifies it. A peer that was down at the time queries the members that it knows, and stops if
 * one of them has applied a later configuration without it. The peer exits with code 4, and its data directory cannot
 * be started again. A leader that is to be removed transfers leadership first.
 *
 * <h2>A member can move to another address</h2>
 *
 * <p>Ratis ignores a new configuration in which only addresses differ. To make Ratis accept it, Cairn also changes the
 * priority of all peers. A moved peer is unreachable until it is started at its new address. Unlike etcd, Cairn
 * therefore rejects the move of a voter that is needed for the majority.
 *
 * <h2>Changes with an unknown outcome are not retried</h2>
 *
 * <p>A leader that times out may still have made the change. For example, a retried removal would then fail with
 * "member not found". Cairn retries a change only if the first attempt certainly had no effect. Otherwise the client
 * gets a timeout, even in some cases where a retry would have succeeded.
 *
 * <h2>Hazards and their guards</h2>
 *
 * <ul>
 *   <li>A healthy voter is replaced by mistake. Guarded by {@code JoinService}. Tested by {@code JoinServiceTest}.
 * </ul>
 */
@NullMarked
package io.cairn.consensus.membership;

import org.jspecify.annotations.NullMarked;
