package io.cairn.store.leases;

import static io.cairn.store.command.OnCorruption.STOPS;
import static io.cairn.store.command.RequiredPermission.PEER_OR_ADMIN;
import static io.cairn.store.entry.CommandRejectedException.require;
import static io.cairn.store.model.ClusterVersion.OLDEST;

import io.cairn.store.command.Command;
import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.model.Lease;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Outcome.Reason;

/**
 * Expires a lease. It has the effect of a {@link LeaseRevoke}, but only if its entry has the term in which the
 * leader detected the expiry. In any other term it is rejected, because a later leader may have renewed the lease.
 *
 * @param granted the index of the entry that granted the lease; a later lease with the same ID is unaffected
 * @param term the term in which the expiry was detected
 */
public record LeaseExpire(long id, long granted, long term) implements Command {
    static LeaseExpire read(CommandReader in) {
        return new LeaseExpire(in.readFixed64(), in.readVarint(), in.readVarint());
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(LeaseTags.EXPIRE).writeFixed64(id).writeVarint(granted).writeVarint(term);
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, PEER_OR_ADMIN, 0, STOPS);
    }

    @Override
    public String describe() {
        return "lease-expire " + Long.toHexString(id);
    }

    @Override
    public Outcome apply(Scope scope) {
        require(term == scope.entryId().term(), Reason.OLD_TERM);
        Lease lease = new Leases(scope.rows().leases()).get(id);
        require(lease != null && lease.granted() == granted, Reason.LEASE_NOT_FOUND);
        return new LeaseRevoke(id).apply(scope);
    }
}
