package io.cairn.cli.command;

import io.cairn.cli.text.CliException;
import java.util.HexFormat;

/** Parses the cluster IDs in arguments. */
public final class ClusterIds {
    private ClusterIds() {}

    /** @param argument the name of the flag or parameter, for the error message */
    public static long parse(String argument, String id) {
        if (!id.matches("[0-9a-fA-F]{1,16}")) {
            throw CliException.badArguments(argument + " takes a hexadecimal ID, as cairn backup list shows");
        }
        return HexFormat.fromHexDigitsToLong(id);
    }
}
