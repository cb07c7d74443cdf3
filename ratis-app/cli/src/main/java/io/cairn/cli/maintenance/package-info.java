/**
 * The maintenance commands, such as those for snapshots, alarms, defragmentation, corruption checks and upgrades.
 * {@code SnapshotCommand} is a typical example.
 */
@NullMarked
package io.cairn.cli.maintenance;

import org.jspecify.annotations.NullMarked;
