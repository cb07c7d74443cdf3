package io.cairn.store.leases;

import static io.cairn.store.command.OnCorruption.STOPS;
import static io.cairn.store.command.RequiredPermission.USER;
import static io.cairn.store.entry.CommandRejectedException.require;
import static io.cairn.store.model.ClusterVersion.OLDEST;
import static io.cairn.store.model.ClusterVersion.V1_2;

import io.cairn.store.command.Command;
import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.command.Trait;
import io.cairn.store.model.Lease;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Outcome.Reason;
import io.cairn.store.row.TableOverlay;

/**
 * Creates a lease.
 *
 * @param id the lease ID, never 0; if the client does not choose an ID, it is assigned before the command is
 *     proposed
 * @param ttlSeconds the TTL, at least 1. The server has already raised a short TTL to its minimum
 * @param forCursors whether a consumer needs the lease to hold its cursors. Such a lease is granted even while the store is full, because retention may be waiting for the consumer
 */
public record LeaseGrant(long id, long ttlSeconds, boolean forCursors) implements Command {
    /** etcd's estimate. */
    private static final long GROWTH_BYTES = 64;

    public LeaseGrant(long id, long ttlSeconds) {
        this(id, ttlSeconds, false);
    }

    static LeaseGrant read(CommandReader in, boolean forCursors) {
        return new LeaseGrant(in.readFixed64(), in.readVarint(), forCursors);
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(forCursors ? LeaseTags.GRANT_FOR_CURSORS : LeaseTags.GRANT)
                .writeFixed64(id)
                .writeVarint(ttlSeconds);
    }

    @Override
    public Terms terms() {
        return new Terms(forCursors ? V1_2 : OLDEST, USER, forCursors ? 0 : GROWTH_BYTES, STOPS, Trait.CREATES_LEASE);
    }

    @Override
    public String describe() {
        return "lease-grant " + Long.toHexString(id) + " " + ttlSeconds + "s";
    }

    @Override
    public Outcome apply(Scope scope) {
        TableOverlay table = scope.rows().leases();
        require(new Leases(table).get(id) == null, Reason.LEASE_EXISTS);
        Lease lease = new Lease(id, ttlSeconds, scope.entryId().index());
        table.put(LeaseKeys.lease(id), LeaseKeys.value(lease));
        Leases.OWNERS.add(scope.rows().meta(), id, scope.sender().tenant());
        return new Outcome.Granted(scope.revision(), lease);
    }
}
