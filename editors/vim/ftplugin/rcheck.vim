" What comments look like.
setlocal commentstring=//\ %s
setlocal comments=s1:/*,mb:*,ex:*/,://
