/** The key of the invitation that the folder's peer goes by. */
export const invitationSetting = 'invitation';
