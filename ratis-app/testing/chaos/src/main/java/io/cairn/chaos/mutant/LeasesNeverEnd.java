package io.cairn.chaos.mutant;

import io.cairn.chaos.mutant.Mutant.MethodChange;
import java.util.List;
import net.bytebuddy.implementation.FixedValue;

/** The lessor never checks for expired leases. */
final class LeasesNeverEnd {
    static final Mutant MUTANT = new Mutant(
            "leases-never-end",
            "leases that are not renewed never expire",
            true,
            List.of(MethodChange.instead(
                    "io.cairn.server.etcd.lease.Lessor", "expireDue", types -> FixedValue.value(Long.MAX_VALUE))));

    private LeasesNeverEnd() {}
}
