/**
 * What all commands have in common. Start with {@link io.cairn.store.command.Action}. The commands themselves are in the
 * packages of their features.
 */
@NullMarked
package io.cairn.store.command;

import org.jspecify.annotations.NullMarked;
