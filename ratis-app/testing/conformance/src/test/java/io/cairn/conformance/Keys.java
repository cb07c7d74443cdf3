package io.cairn.conformance;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A key set small enough for requests to collide, including the edges of the key space. */
final class Keys {
    static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private static final List<ByteString> ALL = all();

    private final SeededRandom random;

    Keys(SeededRandom random) {
        this.random = random;
    }

    private static List<ByteString> all() {
        List<ByteString> keys = new ArrayList<>(List.of(
                ZERO,
                ZERO.concat(ZERO),
                bytes("\u00ff"),
                bytes("\u00ff\u00ff"),
                bytes("\u00ffz"),
                bytes("k"),
                bytes("k/"),
                bytes("k0"),
                bytes("\u0080")));
        for (char c = 'a'; c <= 'h'; c++) {
            keys.add(bytes(String.valueOf(c)));
        }
        for (int i = 0; i < 10; i++) {
            keys.add(bytes("k/" + i));
        }
        return List.copyOf(keys);
    }

    private static ByteString bytes(String latin1) {
        return ByteString.copyFrom(latin1, StandardCharsets.ISO_8859_1);
    }

    ByteString any() {
        return random.one(ALL);
    }

    /** A key as a client might send it: occasionally empty. */
    ByteString given() {
        return random.perMille(5) ? ByteString.EMPTY : any();
    }

    /** A range end for the key, in any of the possible forms. */
    ByteString end(ByteString key) {
        return switch (random.below(8)) {
            case 0, 1 -> ByteString.EMPTY;
            case 2 -> ZERO;
            case 3 -> prefixEnd(key);
            case 4 -> key.concat(ZERO);
            case 5 -> bytes("l");
            default -> any();
        };
    }

    private static ByteString prefixEnd(ByteString key) {
        for (int i = key.size() - 1; i >= 0; i--) {
            if (key.byteAt(i) != -1) {
                return key.substring(0, i).concat(ByteString.copyFrom(new byte[] {(byte) (key.byteAt(i) + 1)}));
            }
        }
        return ZERO;
    }

    ByteString value() {
        return switch (random.below(12)) {
            case 0 -> ByteString.EMPTY;
            case 1 -> bytes("long ".repeat(1 + random.below(60)));
            case 2 -> bytes("\u00ff\u0000");
            default -> bytes("v" + random.below(9));
        };
    }
}
