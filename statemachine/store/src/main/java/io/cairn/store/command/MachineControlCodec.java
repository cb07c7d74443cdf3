package io.cairn.store.command;

import io.cairn.store.command.BatchCodec.UnknownCommandException;
import io.cairn.store.command.MachineControl.ActivateCode;
import io.cairn.store.command.MachineControl.ChooseCopy;
import io.cairn.store.command.MachineControl.Resume;
import io.cairn.store.command.MachineControl.StoreCode;
import io.cairn.store.command.MachineControl.Suspend;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.MachineCode;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of a {@link MachineControl} within a batch.
 *
 * <pre>
 * store    = 70 digest chunk:varint content
 * activate = 71 name version:varint checksum digest bytes:varint flags:byte      flags: 2 automatic
 * suspend  = 72 index:varint reason count (key rangeEnd)*
 * choose   = 73 suspension:varint fingerprint:fixed64
 * resume   = 74 suspension:varint
 * retry    = 75
 * discard  = 76
 * </pre>
 */
final class MachineControlCodec {
    private MachineControlCodec() {}

    static ByteWriter write(ByteWriter out, MachineControl command) {
        if (command instanceof StoreCode store) {
            out.writeByte(Tag.STORE_CODE).writeBytes(store.digest()).writeVarint(store.chunk());
            out.writeBytes(store.content());
        } else if (command instanceof ActivateCode activate) {
            activate.code().write(out.writeByte(Tag.ACTIVATE_CODE));
            out.writeByte(activate.automatic() ? Tag.AUTOMATIC : 0);
        } else if (command instanceof Suspend suspend) {
            suspend.fence()
                    .write(out.writeByte(Tag.SUSPEND)
                            .writeVarint(suspend.index())
                            .writeText(suspend.reason()));
        } else if (command instanceof ChooseCopy choose) {
            out.writeByte(Tag.CHOOSE_COPY).writeVarint(choose.suspension()).writeFixed64(choose.fingerprint());
        } else if (command instanceof Resume resume) {
            out.writeByte(Tag.RESUME).writeVarint(resume.suspension());
        } else if (command instanceof MachineControl.ResolveFailedTimers resolve) {
            out.writeByte(resolve.discard() ? Tag.DISCARD_TIMERS : Tag.RETRY_TIMERS);
        }
        return out;
    }

    /** Returns the exact encoded size. These commands are rare, so they are measured by encoding them. */
    static long size(MachineControl command) {
        return write(new ByteWriter(), command).toArray().length;
    }

    /** Reads the command with this tag, or returns null if the tag belongs to another kind of command. */
    static @Nullable MachineControl read(int tag, ByteReader in) throws UnknownCommandException {
        return switch (tag) {
            case Tag.STORE_CODE -> new StoreCode(in.readBytes(), (int) in.readVarint(), in.readBytes());
            case Tag.ACTIVATE_CODE -> new ActivateCode(MachineCode.read(in), Tag.readFlags(in, Tag.AUTOMATIC) != 0);
            case Tag.SUSPEND -> new Suspend(in.readVarint(), in.readText(), WriteSet.read(in));
            case Tag.CHOOSE_COPY -> new ChooseCopy(in.readVarint(), in.readFixed64());
            case Tag.RESUME -> new Resume(in.readVarint());
            case Tag.RETRY_TIMERS, Tag.DISCARD_TIMERS ->
                new MachineControl.ResolveFailedTimers(tag == Tag.DISCARD_TIMERS);
            default -> null;
        };
    }
}
