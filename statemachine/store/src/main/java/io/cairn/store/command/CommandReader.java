package io.cairn.store.command;

import io.cairn.store.model.ByteReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Reads what a {@link CommandWriter} wrote. Tags, flags and codes that only a newer build knows are rejected. */
public final class CommandReader extends ByteReader {
    private final Tags tags;
    private int depth;

    public CommandReader(ByteBuffer buffer, Tags tags) {
        super(buffer);
        this.tags = tags;
    }

    /** Reads the command whose tag was just read. */
    public Command readCommand(int tag) throws UnknownCommandException {
        if (read(tag) instanceof Command command) {
            return command;
        }
        throw new UnknownCommandException("tag " + tag + " outside a transaction");
    }

    /** Reads a branch of a transaction. */
    public List<Operation> readOperations() throws UnknownCommandException {
        CommandWriter.checkDepth(++depth);
        List<Operation> operations = new ArrayList<>();
        for (int left = readCount(); left > 0; left--) {
            int tag = readByte();
            if (!(read(tag) instanceof Operation operation) || !operation.isAtomic()) {
                throw new UnknownCommandException("tag " + tag + " in a transaction");
            }
            operations.add(operation);
        }
        depth--;
        return operations;
    }

    private Action read(int number) throws UnknownCommandException {
        Tag tag = tags.get(number);
        if (tag == null) {
            throw new UnknownCommandException("command with unknown tag " + number);
        }
        return tag.reader.read(this);
    }

    /** Reads a byte of flags, of which only the known bits may be set. */
    public int readFlags(int known) throws UnknownCommandException {
        int flags = readByte();
        if ((flags & ~known) != 0) {
            throw new UnknownCommandException("unknown flags " + Integer.toHexString(flags));
        }
        return flags;
    }

    /** Reads a byte that is 0 or 1. */
    public boolean readFlag() throws UnknownCommandException {
        return readFlags(1) != 0;
    }

    /** Reads the ordinal of a constant. */
    public <E extends Enum<E>> E readConstant(E[] constants) throws UnknownCommandException {
        int code = readByte();
        if (code >= constants.length) {
            throw new UnknownCommandException(
                    "unknown " + constants[0].getDeclaringClass().getSimpleName() + " " + code);
        }
        return constants[code];
    }
}
