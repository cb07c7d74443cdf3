package io.cairn.chaos.fault;

import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.hostile.Attack;
import io.cairn.chaos.hostile.Attacker;
import io.cairn.chaos.hostile.QuietClient;
import java.time.Duration;

/**
 * A client tries to exhaust the resources of one peer. No peer may stop, and the attacked peer must keep serving a
 * well-behaved {@link QuietClient}.
 */
record HostileClient(Attack attack, Target target, Duration duration) implements Fault {
    @Override
    public boolean isHostileClient() {
        return true;
    }

    @Override
    public void inject(FaultContext context) {
        PeerUnderTest victim = context.peer(target);
        try (QuietClient quiet = new QuietClient(victim);
                Attacker attacker = new Attacker(victim)) {
            quiet.run(() -> attacker.begin(attack), duration)
                    .ifPresent(failure -> context.violations().accept("starvation: " + failure));
            context.log("hostile client of " + victim.name() + ": " + attacker.summary());
            context.log("quiet client: " + quiet.summary());
        }
    }
}
