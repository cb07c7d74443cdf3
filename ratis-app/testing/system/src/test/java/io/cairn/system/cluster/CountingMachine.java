package io.cairn.system.cluster;

import io.cairn.common.Bytes;
import io.cairn.statemachine.MutableKeys;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;

/**
 * A state machine that counts its commands in one of its own keys. Each command sets a timer. Fired timers are counted
 * in a key that clients can read through the KV API.
 */
public final class CountingMachine implements StateMachine {
    static final Bytes COMMANDS = Bytes.utf8("commands");
    static final Bytes FIRED = Bytes.utf8("fired");

    /** Writes a jar that contains this class. */
    static Path jar(Path file) throws IOException {
        String name = CountingMachine.class.getName().replace('.', '/') + ".class";
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(file));
                InputStream code = CountingMachine.class.getResourceAsStream("/" + name)) {
            jar.putNextEntry(new JarEntry(name));
            code.transferTo(jar);
        }
        return file;
    }

    @Override
    public Bytes apply(Bytes command, Transaction transaction) {
        Bytes number = increment(transaction, COMMANDS);
        transaction.schedule(number, transaction.time().plusMillis(100));
        return number;
    }

    @Override
    public void onTimer(Bytes id, Transaction transaction) {
        increment(transaction.shared(), FIRED);
    }

    private static Bytes increment(MutableKeys keys, Bytes key) {
        Bytes next = Bytes.utf8(Long.toString(count(keys.get(key)) + 1));
        keys.put(key, next);
        return next;
    }

    static long count(Bytes value) {
        return value == null ? 0 : Long.parseLong(value.text());
    }
}
