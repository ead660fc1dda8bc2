// Applies the saved theme before the first paint, to avoid a flash of the wrong colors.
document.documentElement.dataset.theme = localStorage.getItem('theme') ?? 'auto';
