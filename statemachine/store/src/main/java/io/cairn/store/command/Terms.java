package io.cairn.store.command;

import java.util.EnumSet;
import java.util.Set;

/**
 * The conditions under which an action may be proposed and applied.
 *
 * @param clusterVersion the {@code ClusterVersion} from which every peer knows the action
 * @param growthBytes the estimated growth of the store. An action that grows it is rejected beyond the quota, and during
 *     a NOSPACE alarm. It is 0 if the action never needs space, or decides that when it is applied.
 */
public record Terms(
        int clusterVersion,
        RequiredPermission permission,
        long growthBytes,
        OnCorruption onCorruption,
        Set<Trait> traits) {
    /** The growth per key or append, on top of its bytes. It is etcd's figure, so that the same puts are rejected. */
    public static final long WRITE_BYTES = 256;

    public Terms(
            int clusterVersion,
            RequiredPermission permission,
            long growthBytes,
            OnCorruption onCorruption,
            Trait... traits) {
        this(clusterVersion, permission, growthBytes, onCorruption, Set.of(traits));
    }

    public boolean has(Trait trait) {
        return traits.contains(trait);
    }

    /** Returns these terms, with the trait added if the condition holds. */
    public Terms withIf(boolean condition, Trait trait) {
        if (!condition) {
            return this;
        }
        Set<Trait> more = EnumSet.of(trait);
        more.addAll(traits);
        return new Terms(clusterVersion, permission, growthBytes, onCorruption, more);
    }
}
