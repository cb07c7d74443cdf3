/** What all commands share: base classes, global options, and access to a cluster. */
@NullMarked
package io.cairn.cli.command;

import org.jspecify.annotations.NullMarked;
