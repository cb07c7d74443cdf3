package io.cairn.cli.text;

import io.cairn.client.admin.VersionInfo;

/** Prints the versions of a cluster or a peer. */
public final class VersionText {
    private VersionText() {}

    public static Json json(VersionInfo versions) {
        return new Json()
                .put("cluster", versions.cluster())
                .put("machine_name", versions.machineName())
                .put("machine_version", versions.machineVersion());
    }

    /**
     * Formats versions for a table cell, for example as {@code 2}. If the peer supports a higher version than the
     * active version, both are shown, as in {@code 1 -> 2} or {@code 2, machine 3 -> 4}.
     */
    public static String cell(VersionInfo active, VersionInfo supported) {
        String cluster = step(active.cluster(), supported.cluster());
        return supported.machineVersion() == 0
                ? cluster
                : cluster + ", machine " + step(active.machineVersion(), supported.machineVersion());
    }

    private static String step(int active, int supported) {
        return supported > active ? active + " -> " + supported : Integer.toString(active);
    }
}
