package io.cairn.junit;

import io.cairn.common.Bytes;
import io.cairn.statemachine.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.Set;

/**
 * The main class of the {@link SecondJvm}. It repeatedly reads a serialized factory and a {@link RecordedCall}, and
 * writes the effect of the call, until its input is closed.
 */
final class ReplayMain {
    private ReplayMain() {}

    /**
     * Returns the order in which this JVM iterates over the smallest of the JDK's immutable maps and sets. The JDK
     * picks a direction and a starting slot at random, once for each process.
     */
    static String iterationOrder() {
        StringBuilder order = new StringBuilder().append(Set.of(0, 1).iterator().next());
        for (int slot = 0; slot < 4; slot++) {
            order.append(Map.of(slot, 0, (slot + 1) % 4, 1).values().iterator().next());
        }
        return order.toString();
    }

    /**
     * Serves replay requests. The first argument is the {@link #iterationOrder} of the test's JVM. The process exits
     * immediately unless its own order is the opposite. This ensures that the two JVMs iterate over every small
     * immutable map and set in opposite orders.
     */
    public static void main(String[] args) throws IOException, ClassNotFoundException {
        String own = iterationOrder();
        for (int i = 0; i < own.length(); i++) {
            if (own.charAt(i) == args[0].charAt(i)) {
                System.exit(SecondJvm.SAME_ORDER);
            }
        }
        OutputStream responses = System.out;
        System.setOut(System.err);
        responses.write(SecondJvm.READY);
        try (ObjectOutputStream out = new ObjectOutputStream(responses)) {
            out.flush();
            serve(new ObjectInputStream(System.in), out);
        } finally {
            // The state machine may have started threads.
            Runtime.getRuntime().halt(0);
        }
    }

    private static void serve(ObjectInputStream in, ObjectOutputStream out) throws IOException, ClassNotFoundException {
        while (true) {
            byte[] factory = (byte[]) in.readObject();
            RecordedCall call = (RecordedCall) in.readObject();
            // The second run exposes a static field that counts calls, which would have the same value in both JVMs
            // after a single run.
            out.writeObject(new String[] {effect(factory, call), effect(factory, call)});
            out.reset();
            out.flush();
        }
    }

    private static String effect(byte[] factory, RecordedCall call) {
        StateMachine machine;
        try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(factory))) {
            machine = ((MachineFactory) in.readObject()).get();
        } catch (IOException | ClassNotFoundException | RuntimeException | LinkageError e) {
            return "could not be created: " + e;
        }
        RecordedCall unused = RecordedCall.of(
                call.method(), Bytes.EMPTY, call.time(), call.user(), call.version(), call.memoryLimit());
        RecordingTransaction recording = new RecordingTransaction(new ReplayTransaction(call), unused);
        try {
            return recording.effect(call.invoke(machine, recording));
        } catch (ReplayTransaction.UnrecordedRead otherPath) {
            return String.valueOf(otherPath.getMessage());
        } catch (RuntimeException | Error thrown) {
            return RecordingTransaction.effect(thrown);
        }
    }
}
