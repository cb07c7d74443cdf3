/** The commands for keys, watches, leases, locks and elections. {@code GetCommand} is a typical example. */
@NullMarked
package io.cairn.cli.kv;

import org.jspecify.annotations.NullMarked;
