" Comment syntax, and the characters allowed in identifiers.
setlocal commentstring=//\ %s
setlocal comments=s1:/*,mb:*,ex:*/,://
setlocal iskeyword+=39
