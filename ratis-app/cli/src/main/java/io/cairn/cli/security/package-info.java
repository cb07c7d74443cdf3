/** The commands for authentication, users, roles and certificates. {@code UserCommand} is a typical example. */
@NullMarked
package io.cairn.cli.security;

import org.jspecify.annotations.NullMarked;
