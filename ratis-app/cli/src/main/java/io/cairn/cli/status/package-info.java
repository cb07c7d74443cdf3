/**
 * The commands that show and diagnose the state of a cluster. Start with {@code StatusCommand} or
 * {@code DoctorCommand}.
 */
@NullMarked
package io.cairn.cli.status;

import org.jspecify.annotations.NullMarked;
