package io.cairn.junit.examples;

import io.cairn.client.LogRecord;
import io.cairn.client.replica.MemoryState;
import io.cairn.common.Bytes;
import io.cairn.statemachine.Rejection;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/** The example of docs/guides/replica.md. A command is a seat and a passenger. */
public final class Seats implements MemoryState {
    private final Map<String, String> passengers = new HashMap<>();

    @Override
    public Bytes apply(LogRecord command) {
        String[] words = command.value().text().split(" ");
        if (words.length != 2) {
            throw new Rejection("expected a seat and a passenger");
        }
        if (passengers.putIfAbsent(words[0], words[1]) != null) {
            throw new Rejection(words[0] + " is taken");
        }
        return Bytes.utf8("ticket " + command.position());
    }

    public int taken() {
        return passengers.size();
    }

    @Override
    public void save(DataOutputStream out) throws IOException {
        out.writeInt(passengers.size());
        for (Map.Entry<String, String> seat : passengers.entrySet()) {
            out.writeUTF(seat.getKey());
            out.writeUTF(seat.getValue());
        }
    }

    @Override
    public void load(DataInputStream in) throws IOException {
        for (int left = in.readInt(); left > 0; left--) {
            passengers.put(in.readUTF(), in.readUTF());
        }
    }
}
