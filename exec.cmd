@rem The start script begins with "exec", which cmd lacks. cmd finds this file instead, and runs the rest.
@%*
