package io.cairn.store.command;

/** The first byte of an action in the Raft log. Only {@link Tags} creates tags, so whatever is written can be read. */
public final class Tag {
    /** Reads the fields that follow a tag. */
    @FunctionalInterface
    public interface Reader {
        Action read(CommandReader in) throws UnknownCommandException;
    }

    final int number;
    final Reader reader;

    Tag(int number, Reader reader) {
        this.number = number;
        this.reader = reader;
    }
}
