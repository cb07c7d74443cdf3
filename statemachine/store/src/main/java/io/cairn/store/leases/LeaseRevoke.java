package io.cairn.store.leases;

import static io.cairn.store.command.OnCorruption.STOPS;
import static io.cairn.store.entry.CommandRejectedException.require;
import static io.cairn.store.model.ClusterVersion.OLDEST;

import io.cairn.common.Bytes;
import io.cairn.store.command.Command;
import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.entry.EntryBudget;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Outcome.Reason;

/** Revokes a lease at a client's request and deletes its keys in one revision. */
public record LeaseRevoke(long id) implements Command {
    static LeaseRevoke read(CommandReader in) {
        return new LeaseRevoke(in.readFixed64());
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(LeaseTags.REVOKE).writeFixed64(id);
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, new RequiredPermission.WriteLease(id), 0, STOPS);
    }

    @Override
    public String describe() {
        return "lease-revoke " + Long.toHexString(id);
    }

    @Override
    public Outcome apply(Scope scope) {
        Leases leases = new Leases(scope.rows().leases());
        require(leases.get(id) != null, Reason.LEASE_NOT_FOUND);
        if (!leases.keys(id, key -> delete(key, scope))) {
            return new Outcome.Revoking(scope.revision(), id);
        }
        scope.rows().leases().delete(LeaseKeys.lease(id));
        Leases.OWNERS.remove(scope.rows().meta(), id);
        return new Outcome.Revoked(scope.revision(), id);
    }

    /**
     * Deletes a key if the budget allows it. The command is never rejected as too large, because the lease could then
     * never be removed.
     */
    private boolean delete(Bytes key, Scope scope) {
        EntryBudget budget = scope.budget();
        if (budget.used() + EntryBudget.changeOf(key) > budget.limit().sharedBytes()) {
            return false;
        }
        budget.take(EntryBudget.changeOf(key));
        scope.get(LeasedKeys.class).delete(key, id);
        return true;
    }
}
