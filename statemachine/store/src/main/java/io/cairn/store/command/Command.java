package io.cairn.store.command;

import io.cairn.common.Bytes;
import io.cairn.store.command.Operation.DeleteRange;
import io.cairn.store.command.Operation.Put;
import io.cairn.store.command.Operation.Txn;
import io.cairn.store.model.Principal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A change requested by a client or a peer. It carries every input that could otherwise differ between peers. */
public sealed interface Command
        permits Put,
                DeleteRange,
                Txn,
                Operation.LogWrite,
                Operation.CursorWrite,
                Command.ReleaseHold,
                Command.RetainIdempotencyKeys,
                Operation.Submit,
                Operation.SubmitAll,
                MachineControl,
                Command.Tick,
                Command.Upgrade,
                Command.Compact,
                Command.PublishMember,
                Command.PublishEntryLimit,
                Command.LeaseGrant,
                Command.LeaseRevoke,
                Command.LeaseExpire,
                Command.UserCommand,
                AuthCommand,
                Command.MachineCommand,
                Command.OpenSession,
                Command.SessionWrite,
                ClusterCommand {
    /**
     * Makes all revisions before this one unreadable; their rows are deleted in the background.
     *
     * @param automatic whether a peer initiated the compaction, in which case no permission is needed
     */
    record Compact(long revision, boolean automatic) implements Command {
        public Compact(long revision) {
            this(revision, false);
        }
    }

    /**
     * Creates a lease.
     *
     * @param id the lease ID, never 0; if the client does not choose an ID, it is assigned before the command is
     *     proposed
     * @param ttlSeconds the TTL, at least 1. The server has already raised a short TTL to its minimum
     * @param forCursors whether a consumer needs the lease to hold its cursors. Such a lease is granted even while the store is full, because retention may be waiting for the consumer
     */
    record LeaseGrant(long id, long ttlSeconds, boolean forCursors) implements Command {
        public LeaseGrant(long id, long ttlSeconds) {
            this(id, ttlSeconds, false);
        }
    }

    /** Revokes a lease at a client's request and deletes its keys in one revision. */
    record LeaseRevoke(long id) implements Command {}

    /**
     * Expires a lease. It has the effect of a {@link LeaseRevoke}, but only if its entry has the term in which the
     * leader detected the expiry. In any other term it is rejected, because a later leader may have renewed the lease.
     *
     * @param granted the index of the entry that granted the lease; a later lease with the same ID is unaffected
     * @param term the term in which the expiry was detected
     */
    record LeaseExpire(long id, long granted, long term) implements Command {}

    /** Publishes a peer's name and URLs at each startup. Ignored if the ID is not in the Raft configuration. */
    record PublishMember(long id, String name, List<String> peerUrls, List<String> clientUrls) implements Command {
        public PublishMember {
            peerUrls = List.copyOf(peerUrls);
            clientUrls = List.copyOf(clientUrls);
        }
    }

    /**
     * A client command while authentication is on. It is authorized at apply time, against the current users and roles.
     */
    record UserCommand(Principal by, Command command) implements Command {
        public UserCommand {
            if (command instanceof UserCommand) {
                throw new IllegalArgumentException("nested user command");
            }
        }
    }

    /**
     * The embedding application's command for its {@link io.cairn.statemachine.StateMachine}. Unlike an
     * {@link Operation.Submit}, it needs no permission, so it must never be made from a client's request.
     *
     * @param mayPut false if the command was submitted while the store had no space; it is then rejected if it adds
     *     data
     */
    record MachineCommand(Bytes body, boolean mayPut) implements Command {
        public MachineCommand(Bytes body) {
            this(body, true);
        }
    }

    /**
     * Has no effect of its own. Its entry advances the cluster time, so that timers fire and records expire while no
     * client writes.
     */
    record Tick() implements Command {}

    /**
     * Resumes the retention and the timers that a restore has paused. See {@link io.cairn.store.timer.RestorePause}.
     */
    record ReleaseHold() implements Command {}

    /** Sets how long idempotency keys are remembered, including those that exist already. */
    record RetainIdempotencyKeys(long millis) implements Command {}

    /**
     * Raises the active versions; see {@link Versions#raisedTo}. Every member must support them.
     *
     * @param machine the version of an embedded state machine to activate, or null to leave it unchanged
     */
    record Upgrade(int clusterVersion, Versions.@Nullable Machine machine) implements Command {
        // This is not a compact constructor, because javac would then leave the annotation out of the class file, where
        // NullAway looks for it.
        public Upgrade(int clusterVersion, Versions.@Nullable Machine machine) {
            if (clusterVersion < ClusterVersion.OLDEST) {
                throw new IllegalArgumentException("cannot upgrade to cluster version " + clusterVersion);
            }
            this.clusterVersion = clusterVersion;
            this.machine = machine;
        }
    }

    /**
     * Publishes how much heap a member has for applying one entry. The smallest limit of all members applies from the
     * next entry on.
     */
    record PublishEntryLimit(long member, long bytes) implements Command {}

    /**
     * Opens a session, in which a client can retry a write without it being applied twice.
     *
     * @param nonce a random number that distinguishes this session from others that use the same slot of the session
     *     table, even in a restored cluster
     */
    record OpenSession(long nonce) implements Command {}

    /** An operation that is applied only once, even if several peers propose it. */
    record SessionWrite(RequestId id, Command write) implements Command {
        public SessionWrite {
            if (!(write instanceof Operation)) {
                throw new IllegalArgumentException(
                        "not a write of keys: " + write.getClass().getSimpleName());
            }
        }
    }

    /**
     * Identifies one write in a session.
     *
     * @param slot the slot of the session, from {@link Outcome.SessionOpened}
     * @param nonce the nonce that the session was opened with
     * @param sequence the number of the write within the session, from 1
     * @param pipelined whether the client may have sent the write before it had the response to the previous write. It is then applied only if that
     *     write was a successful append
     */
    record RequestId(long slot, long nonce, long sequence, boolean pipelined) {
        /** The maximum number of pipelined writes in flight, including the first. It is enough to keep each stage of the write path busy. */
        public static final int IN_FLIGHT_MAX = 4;

        public RequestId(long slot, long nonce, long sequence) {
            this(slot, nonce, sequence, false);
        }
    }
}
