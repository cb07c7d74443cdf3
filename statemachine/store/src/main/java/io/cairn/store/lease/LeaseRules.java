package io.cairn.store.lease;

import io.cairn.store.auth.Owners;
import io.cairn.store.auth.Tenant;
import io.cairn.store.command.Command.LeaseExpire;
import io.cairn.store.command.Command.LeaseGrant;
import io.cairn.store.command.Command.LeaseRevoke;
import io.cairn.store.command.Outcome;
import io.cairn.store.command.Outcome.Reason;
import io.cairn.store.engine.Overlay;
import io.cairn.store.entry.CommandRejectedException;
import io.cairn.store.entry.EntryBudget;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.Lease;

/**
 * Grants, revokes and expires leases. A command that is rejected throws a {@link CommandRejectedException}.
 *
 * @param entryId the term and index of the entry that is being applied
 */
public record LeaseRules(Overlay state, EntryId entryId, EntryBudget budget) {
    public Outcome grant(LeaseGrant grant, Tenant tenant) {
        if (state.leases().get(grant.id()) != null) {
            throw new CommandRejectedException(Reason.LEASE_EXISTS);
        }
        Lease lease = new Lease(grant.id(), grant.ttlSeconds(), entryId.index());
        state.leases().add(lease);
        Owners.LEASES.add(state.meta(), lease.id(), tenant);
        return new Outcome.Granted(state.revision(), lease);
    }

    public Outcome revoke(LeaseRevoke revoke) {
        return revoke(lease(revoke.id()));
    }

    /**
     * Expires a lease. The command is rejected if the entry is not from the term in which the expiry was detected, or
     * if the lease has been granted again since.
     */
    public Outcome expire(LeaseExpire expire) {
        if (expire.term() != entryId.term()) {
            throw new CommandRejectedException(Reason.OLD_TERM);
        }
        Lease lease = lease(expire.id());
        if (lease.granted() != expire.granted()) {
            throw new CommandRejectedException(Reason.LEASE_NOT_FOUND);
        }
        return revoke(lease);
    }

    private Lease lease(long id) {
        Lease lease = state.leases().get(id);
        if (lease == null) {
            throw new CommandRejectedException(Reason.LEASE_NOT_FOUND);
        }
        return lease;
    }

    /**
     * Deletes as many of the lease's keys as the budget allows, and the lease once no key is left. The command is never
     * rejected as too large, because the lease could then never be removed.
     */
    private Outcome revoke(Lease lease) {
        boolean all = state.leases().keys(lease.id(), key -> {
            if (budget.used() + EntryBudget.changeOf(key) > budget.limit().sharedBytes()) {
                return false;
            }
            budget.take(EntryBudget.changeOf(key));
            state.delete(key, lease.id());
            return true;
        });
        if (!all) {
            return new Outcome.Revoking(state.revision(), lease.id());
        }
        state.leases().remove(lease.id());
        Owners.LEASES.remove(state.meta(), lease.id());
        return new Outcome.Revoked(state.revision(), lease.id());
    }
}
