package io.cairn.chaos.fault;

import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.fault.Fault.Target;
import io.cairn.testkit.Await;
import java.time.Duration;

/** Renews the certificate of all running peers, then restarts one so that it must reconnect with the new one. */
record RenewCertificates(Target target) implements Fault {
    /** A few seconds longer than peers need to reload their certificate files. */
    private static final Duration TAKEN_TIMEOUT = Duration.ofSeconds(5);

    @Override
    public boolean needsTls() {
        return true;
    }

    @Override
    public boolean canStrike(ClusterUnderTest running) {
        return running.tls().isPresent();
    }

    @Override
    public void strike(FaultContext arena) {
        arena.cluster().tls().orElseThrow().renew();
        arena.say("renewed all certificates");
        Await.pause(TAKEN_TIMEOUT);
        PeerUnderTest victim = arena.peer(target);
        victim.kill();
        victim.start();
    }
}
