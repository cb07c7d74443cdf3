package io.cairn.embedded.examples;

import io.cairn.common.Bytes;
import io.cairn.embedded.CairnCluster;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;

/** A replicated counter that adds each command's number to a key and returns the sum. */
public final class Counter implements StateMachine {
    private static final Bytes COUNT = Bytes.utf8("count");

    @Override
    public Bytes apply(Bytes command, Transaction keys) {
        Bytes before = keys.get(COUNT);
        long sum = (before == null ? 0 : Long.parseLong(before.text())) + Long.parseLong(command.text());
        keys.put(COUNT, Bytes.utf8(String.valueOf(sum)));
        return Bytes.utf8(String.valueOf(sum));
    }

    /** Counts on three peers, whose leader is killed and loses its disk meanwhile. */
    public static void main(String[] args) throws Exception {
        try (CairnCluster cluster =
                CairnCluster.builder().peers(3).stateMachine(new Counter()).start()) {
            cluster.submit(Bytes.utf8("40")).get();
            String leader = cluster.leader();
            cluster.kill(leader);
            cluster.wipe(leader);
            cluster.start(leader);
            System.out.println(
                    "counted to " + cluster.client().machine().submit("2").text());
        }
    }
}
