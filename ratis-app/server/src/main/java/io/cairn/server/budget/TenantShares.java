package io.cairn.server.budget;

import io.cairn.store.model.Tenant;
import java.util.HashMap;
import java.util.Map;

/** Tracks how much of one limit each tenant uses. {@link Tenant#mayHold} defines the shares. Thread-safe. */
public final class TenantShares {
    private final long limit;
    private final Map<Tenant, Long> held = new HashMap<>();
    private long total;

    public TenantShares(long limit) {
        this.limit = limit;
    }

    /** Returns whether the tenant would still be within its share after acquiring this amount. */
    public synchronized boolean allows(Tenant tenant, long more) {
        long own = held(tenant);
        return tenant.mayHold(own + more, total - own, limit);
    }

    /** Takes the amount if it is within the tenant's share. */
    public synchronized boolean tryAcquire(Tenant tenant, long amount) {
        boolean allowed = allows(tenant, amount);
        if (allowed) {
            charge(tenant, amount);
        }
        return allowed;
    }

    /** Takes the amount whether or not it is within the tenant's share. */
    public synchronized void charge(Tenant tenant, long amount) {
        total += amount;
        held.compute(tenant, (same, own) -> (own == null ? 0 : own) + amount);
        held.remove(tenant, 0L);
    }

    public void release(Tenant tenant, long amount) {
        charge(tenant, -amount);
    }

    private long held(Tenant tenant) {
        return held.getOrDefault(tenant, 0L);
    }

    public synchronized long total() {
        return total;
    }
}
