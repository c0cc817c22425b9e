/**
 * The encryption of backups. {@link dev.logkv.BackupCipher#ofKeyFile} finds this module as a
 * service.
 */
@NullMarked
package dev.logkv.encryption;

import org.jspecify.annotations.NullMarked;
